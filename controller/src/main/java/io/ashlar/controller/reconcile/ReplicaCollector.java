package io.ashlar.controller.reconcile;

import io.ashlar.controller.internal.space.GoodReplicas;
import io.ashlar.controller.nodes.AgentException;
import io.ashlar.controller.nodes.NodeAgents.Replica;
import io.ashlar.controller.state.Grave;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.store.Records.Versioned;
import io.ashlar.controller.store.UnreadableRecordException;
import io.ashlar.model.NodeId;
import io.ashlar.model.VolumeId;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Garbage-collects replicas that have a tombstone, and orphans: replicas that their volume's
 * record, read after the node listed them, does not name. A replica with neither record nor
 * tombstone is never deleted, because the metadata store may have lost the record; the status
 * reports it. Runs on sweeper threads.
 */
public final class ReplicaCollector {
  private static final Logger log = LoggerFactory.getLogger(ReplicaCollector.class);

  private final Cluster cluster;

  public ReplicaCollector(Cluster cluster) {
    this.cluster = cluster;
  }

  /** Deletes the tombstoned replicas of reachable nodes, and the tombstones of deleted nodes. */
  public void emptyGraves() {
    for (Versioned<Grave> grave : cluster.graves().cached().all()) {
      if (cluster.nodes().isReachable(grave.value().node())) {
        // Read again: the cache may predate a restore of the store.
        skippingUnreadable(() -> cluster.graves().get(grave.key()).ifPresent(this::empty));
      } else if (cluster.nodes().find(grave.value().node()).isEmpty()) {
        // Its node was deleted. If the disks return, they are collected or reported like any
        // others.
        cluster.graves().delete(grave);
      }
    }
  }

  private void empty(Versioned<Grave> versioned) {
    Grave grave = versioned.value();
    Optional<VolumeRecord> record = record(grave.volume());
    boolean mayBeNeeded =
        record
            .filter(
                it ->
                    !cluster.isSure(it)
                        || it.holds(grave.replica(), grave.incarnation())
                        || cluster.cloneSources().isSource(it.id(), grave.node())
                        || (it.exists() && !isSafeWithout(it, grave.node())))
            .isPresent();
    if (mayBeNeeded) {
      return;
    }
    if (delete(grave.node(), grave.volume(), grave.replica(), grave.incarnation())) {
      cluster.graves().delete(versioned);
    }
  }

  /** Deletes the orphans on one node. */
  public void collectOrphans(NodeId node) throws AgentException {
    // Saves a consistent read per replica; a stale cache only postpones a deletion.
    Set<Long> owned = new HashSet<>();
    for (Versioned<VolumeRecord> volume : cluster.volumesOn(node)) {
      volume.value().replicas().forEach(member -> owned.add(member.incarnation()));
    }
    for (Replica replica : cluster.agents().listReplicas(node)) {
      if (!owned.contains(replica.incarnation())) {
        skippingUnreadable(() -> collectIfOrphan(node, replica));
      }
    }
  }

  private void collectIfOrphan(NodeId node, Replica replica) {

    Optional<VolumeRecord> record = record(replica.volume());
    if (record.isPresent() && isOrphan(record.get(), node, replica)) {
      delete(node, replica.volume(), replica.replica(), replica.incarnation());
    }
  }

  /** A replica that an unreadable record may need is kept; the others are still collected. */
  private static void skippingUnreadable(Runnable collect) {
    try {
      collect.run();
    } catch (UnreadableRecordException unreadable) {
      log.debug("replica kept: {}", unreadable.getMessage());
    }
  }

  private boolean isOrphan(VolumeRecord record, NodeId node, Replica replica) {
    boolean reconciled =
        replica.lineage() == record.membership().lineage()
            && replica.promisedEpoch() <= record.membership().epoch();

    return !record.holds(replica.replica(), replica.incarnation())
        && cluster.isSure(record)
        && record.exists()
        && reconciled
        && isSafeWithout(record, node)
        && !cluster.cloneSources().isSource(record.id(), node);
  }

  /** The replicas that replaced this one may have been lost while its node was away. */
  private boolean isSafeWithout(VolumeRecord record, NodeId node) {
    return GoodReplicas.anyConfirmed(cluster, record, member -> !member.node().equals(node));
  }

  private Optional<VolumeRecord> record(VolumeId volume) {
    return cluster.volume(volume).map(Versioned::value);
  }

  private boolean delete(NodeId node, VolumeId volume, long replica, long incarnation) {
    try {
      cluster.agents().deleteReplica(node, volume, replica, incarnation);
      cluster.nodes().observations().replicaDeleted(node, volume);
      log.info(
          "orphan replica deleted volume={} node={} replica={}",
          volume,
          node,
          Long.toHexString(replica));
      return true;
    } catch (AgentException failed) {
      log.debug("replica not deleted volume={} error={}", volume, failed.getMessage());
      return false;
    }
  }
}
