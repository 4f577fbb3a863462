/**
 * Changes of coordinator and of the in-sync set: takeover, convergence, replica eviction and
 * admission, power-loss recovery and shutdown. It may use {@code protocol.resync} and the packages
 * below that.
 */
package io.ashlar.protocol.membership;
