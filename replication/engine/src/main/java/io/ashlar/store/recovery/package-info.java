/**
 * Crash recovery: checkpoint loading, torn-write detection and log replay. It may use {@code
 * store.checkpoint} and the packages below that.
 */
package io.ashlar.store.recovery;
