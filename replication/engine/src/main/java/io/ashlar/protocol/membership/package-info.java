/**
 * Changes of coordinator and of the in-sync set: takeover, convergence, replica eviction and
 * admission, power-loss recovery and shutdown.
 */
package io.ashlar.protocol.membership;
