/** Crash recovery: checkpoint loading, torn-write detection and log replay. */
package io.ashlar.store.recovery;
