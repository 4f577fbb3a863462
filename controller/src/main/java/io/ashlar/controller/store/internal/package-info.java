/** Unsupported types of the record caches. */
package io.ashlar.controller.store.internal;
