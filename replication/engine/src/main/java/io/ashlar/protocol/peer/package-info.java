/**
 * A coordinator's links to its members: connections, timeouts, promises, leases, space credits and
 * health.
 */
package io.ashlar.protocol.peer;
