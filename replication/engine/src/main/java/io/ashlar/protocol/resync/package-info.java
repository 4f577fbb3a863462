/** The coordinator's side of a resync: scheduling, delta and snapshot copy, and throttling. */
package io.ashlar.protocol.resync;
