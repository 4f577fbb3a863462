package io.ashlar.controller.nodes;

import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.state.RefusedException.Kind;
import io.ashlar.controller.store.ClusterStore;
import io.ashlar.controller.store.ClusterStore.Collection;
import io.ashlar.controller.store.Records;
import io.ashlar.model.StoredAs;
import java.util.function.LongSupplier;

/**
 * The random name of a cluster, by which strangers' nodes and replicas are told. The first node
 * that registers settles it: if that has data already, its cluster goes on in a new store. Safe to
 * call from any thread.
 */
public final class ClusterIdentity {
  private static final String KEY = "cluster";

  private record Named(@StoredAs("id") String id, @StoredAs("settled") Boolean settled) {
    Named {
      settled = settled == null || settled; // older records do not say, and have nodes
    }

    Named joinedBy(String known) {
      return settled ? this : new Named(known.isEmpty() ? id : known, true);
    }
  }

  private final Records<Named> records;
  private volatile String settledId = "";

  public ClusterIdentity(ClusterStore store, LongSupplier random) {
    records = new Records<>(store, Collection.CLUSTER, Named.class);
    if (records.get(KEY).isEmpty()) {
      var _ = records.create(KEY, new Named("%016x".formatted(random.getAsLong()), false));
    }
  }

  /**
   * The cluster that a node is taken into; blocks.
   *
   * @param known the cluster that it has data of; empty for a new one
   * @throws RefusedException CONFLICT if that is another one: its replicas would talk to none of
   *     ours, and what it knows of the store's age is not about our store
   */
  String join(String node, String known) {
    return join(node, known, "");
  }

  /**
   * @param ofDisks the cluster that its disks name, if it has lost its state directory
   */
  String join(String node, String known, String ofDisks) {
    String proposed = known.isEmpty() && ofDisks.matches("[0-9a-f]{16}") ? ofDisks : known;
    Named named = records.get(KEY).orElseThrow().value();
    if (!named.settled()) {
      named = records.update(KEY, now -> now.joinedBy(proposed)).orElseThrow().value();
    }
    if (!known.isEmpty() && !known.equals(named.id())) {
      throw new RefusedException(
          Kind.CONFLICT,
          "node %s has data of cluster %s, and this is cluster %s: connect it to its own"
              + " controllers, or give it an empty state directory and blank disks. To recover a"
              + " lost cluster, see docs/guides/recovery.md",
          node,
          known,
          named.id());
    }
    settledId = named.id();
    return named.id();
  }

  /** Reads the store until a node has settled it, after which it never changes. */
  public String id() {
    if (!settledId.isEmpty()) {
      return settledId;
    }
    Named named = records.get(KEY).orElseThrow().value();
    settledId = named.settled() ? named.id() : "";
    return named.id();
  }
}
