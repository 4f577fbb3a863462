/** Defragmentation of scanned data. */
package io.ashlar.store.gc.internal;
