/**
 * Holds one replica on one disk: its block maps, its snapshots and the order of its operations. It
 * may use {@code store.format} and the packages below that.
 */
package io.ashlar.store.replica;
