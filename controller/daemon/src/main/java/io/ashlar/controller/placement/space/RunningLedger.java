package io.ashlar.controller.placement.space;

import io.ashlar.controller.directory.NodeDirectory;
import io.ashlar.controller.directory.NodeStatus;
import io.ashlar.controller.metadata.CachedRecords;
import io.ashlar.controller.metadata.ChangeFeed;
import io.ashlar.controller.metadata.ChangeFeed.Change;
import io.ashlar.controller.placement.SpacePolicy;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.env.Clock;
import io.ashlar.model.VolumeId;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * The ledger for rebuilds, which come by the thousand. Every changed record is posted before the
 * next read, at the cost of that record alone. Node reports are up to a second old. It does not
 * size restores, which yield to rebuilds. Thread-safe.
 */
final class RunningLedger {
  /** Above this, nodes are neither compared at each read nor all considered for each replica. */
  static final int FEW_NODES = 3 * Shortlist.LENGTH;

  /** Valid only during {@link #read}. */
  static final class Books {
    final Ledger ledger;

    /** Empty if there are few nodes. */
    final Optional<Shortlist> shortlist;

    private final List<NodeStatus> nodes;
    private final long atNanos;
    private final Map<Integer, Map<PoolId, Long>> reserved = new HashMap<>();

    private Books(Ledger ledger, List<NodeStatus> nodes, long atNanos) {
      this.ledger = ledger;
      this.nodes = nodes;
      this.atNanos = atNanos;
      shortlist =
          nodes.size() > FEW_NODES ? Optional.of(new Shortlist(ledger, atNanos)) : Optional.empty();
    }

    /**
     * The space that less redundant volumes need. With many volumes it is as old as the reports,
     * and still includes replicas that were admitted since, which only delays the others.
     */
    Map<PoolId, Long> reservedBelow(int rank) {
      return reserved.computeIfAbsent(
          rank,
          _ -> {
            List<VolumeRecord> ahead =
                ledger.volumes().stream()
                    .filter(it -> Redundancy.of(ledger, it, Set.of()).rank() < rank)
                    .toList();
            return new RebuildPlan(ledger, ahead, Set.of()).reservedBelow(rank);
          });
    }
  }

  private final CachedRecords<VolumeRecord> volumes;
  private final ChangeFeed<VolumeRecord> feed;
  private final NodeDirectory nodes;
  private final SpacePolicy policy;
  private final ReplicaSizes sizes;
  private final Clock clock;
  private Optional<Books> books = Optional.empty();

  RunningLedger(
      CachedRecords<VolumeRecord> volumes,
      NodeDirectory nodes,
      SpacePolicy policy,
      ReplicaSizes sizes,
      Clock clock) {
    this.volumes = volumes;
    this.feed = volumes.changeFeed();
    this.nodes = nodes;
    this.policy = policy;
    this.sizes = sizes;
    this.clock = clock;
  }

  /** The reader must not block. */
  synchronized <T> T read(Function<Books, T> reader) {
    dropIfExpired();
    Optional<Books> old = books;
    books = Optional.empty(); // a failure from here on must not lose the changes
    Optional<List<Change<VolumeRecord>>> changes = feed.poll();
    Books now;
    if (old.isPresent() && changes.isPresent() && hasCurrentNodes(old.get())) {
      now = old.get();
      post(now, changes.get());
    } else {
      nodes.readScheduling();
      List<NodeStatus> statuses = nodes.all();
      Ledger ledger = new Ledger(policy, statuses, volumes.values(), sizes, Map.of());
      now = new Books(ledger, statuses, clock.nanos());
    }
    books = Optional.of(now);
    return reader.apply(now);
  }

  synchronized void dropIfExpired() {
    books = books.filter(it -> clock.nanos() - it.atNanos < SpaceView.LEDGER_AGE_MAX.toNanos());
  }

  private boolean hasCurrentNodes(Books old) {
    if (old.nodes.size() > FEW_NODES) {
      return true;
    }
    nodes.readScheduling();
    return SpaceView.areAlike(old.nodes, nodes.all(), old.ledger.volumes().size());
  }

  private void post(Books to, List<Change<VolumeRecord>> changes) {
    if (changes.isEmpty()) {
      return;
    }
    Map<VolumeId, Optional<VolumeRecord>> latest = new LinkedHashMap<>();
    for (Change<VolumeRecord> change : changes) {
      change.before().ifPresent(it -> latest.put(it.id(), Optional.empty()));
      change.after().ifPresent(it -> latest.put(it.id(), Optional.of(it)));
    }
    to.ledger.post(latest, nodes::find);
    if (to.ledger.volumes().size() < SpaceView.MANY_VOLUMES) {
      to.reserved.clear();
    }
  }
}
