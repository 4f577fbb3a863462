package io.ashlar.node.pool;

import io.ashlar.env.Roster;
import io.ashlar.node.disk.DiskOrders;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** The state directory's knowledge of the node's disks at a start. Pure. */
record KnownDisks(Optional<Roster.Known> roster, DiskOrders orders, DiskHistory history) {
  KnownDisks {
    // An operator deletes the roster to give up the node's disks.
    history = roster.isPresent() ? history : DiskHistory.NONE;
  }

  /** Every disk that the node has used and not removed. */
  Set<Long> ids() {
    Set<Long> ids = new TreeSet<>(orders.added().keySet());
    roster.ifPresent(known -> ids.addAll(known.disks()));
    ids.addAll(history.disks().keySet());
    ids.removeAll(orders.removed().keySet());
    return ids;
  }

  boolean isAdded(long id) {
    return orders.added().containsKey(id);
  }

  /** False for a disk that failed: replacing that under the same name is how it is repaired. */
  boolean isExpected(long id) {
    return isAdded(id) || roster.filter(known -> known.trusts(id)).isPresent();
  }

  /** The paths that were meant for this disk; empty if an earlier release did not record them. */
  List<Path> names(long id) {
    return Stream.concat(
            orders.lastPath(id).stream(),
            history.of(id).stream().flatMap(entry -> entry.names().stream()))
        .distinct()
        .toList();
  }

  Optional<Path> lastPath(long id) {
    return names(id).stream().findFirst();
  }
}
