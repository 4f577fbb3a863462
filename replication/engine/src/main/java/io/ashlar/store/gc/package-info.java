/**
 * Garbage collection: segment cleaning, deferred freeing of trimmed subtrees, and their scheduling.
 * It may use {@code store.checkpoint} and the packages below that.
 */
package io.ashlar.store.gc;
