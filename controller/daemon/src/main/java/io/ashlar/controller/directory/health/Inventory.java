package io.ashlar.controller.directory.health;

import java.util.List;

/**
 * A node's list of its replicas.
 *
 * @param version 0 from a node that does not version its inventory
 * @param changesOnly the replicas that are not listed are unchanged
 */
public record Inventory(long version, boolean changesOnly, List<ObservedReplica> replicas) {}
