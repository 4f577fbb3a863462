/**
 * A coordinator's links to its members: connections, timeouts, promises, leases, space credits and
 * health. It may use {@code protocol} and the packages below that.
 */
package io.ashlar.protocol.peer;
