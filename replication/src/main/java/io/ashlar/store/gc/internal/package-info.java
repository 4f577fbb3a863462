/** Defragmentation of scattered data. */
package io.ashlar.store.gc.internal;
