/**
 * The replica's side of the protocol: epoch fencing, leases, block I/O and resync transfers. It may
 * use {@code protocol} and the packages below that.
 */
package io.ashlar.protocol.replica;
