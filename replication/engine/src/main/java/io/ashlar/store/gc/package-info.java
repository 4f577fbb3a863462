/**
 * Garbage collection: segment cleaning, deferred freeing of trimmed subtrees, and their scheduling.
 */
package io.ashlar.store.gc;
