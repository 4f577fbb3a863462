/**
 * Defines the types that the coordinator's and the replica's side of the replication protocol
 * share. It may use {@code wire} and the packages below that.
 *
 * <p>Comments cite invariants by number (I3), which docs/internals/invariants.md defines.
 */
package io.ashlar.protocol;
