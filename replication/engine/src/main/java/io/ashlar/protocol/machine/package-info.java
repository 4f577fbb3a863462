/**
 * Assembles the protocol into two deterministic state machines, the coordinator and the replica. It
 * may use {@code protocol.membership} and the packages below that.
 *
 * <p>They own no clock, socket or thread, and act through interfaces that the simulator also
 * implements.
 */
package io.ashlar.protocol.machine;
