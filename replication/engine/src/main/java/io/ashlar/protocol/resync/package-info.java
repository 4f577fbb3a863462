/**
 * Schedules, throttles and drives the resync of a replica from the coordinator's side. It may use
 * {@code protocol.snapshot} and the packages below that.
 */
package io.ashlar.protocol.resync;
