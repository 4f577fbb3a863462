/** The replica's side of the protocol: epoch fencing, leases, block I/O and resync transfers. */
package io.ashlar.protocol.replica;
