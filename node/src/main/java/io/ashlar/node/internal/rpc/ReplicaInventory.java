package io.ashlar.node.internal.rpc;

import com.google.common.primitives.ImmutableIntArray;
import com.google.common.primitives.ImmutableLongArray;
import io.ashlar.control.MembershipMapping;
import io.ashlar.control.v1.ListReplicasReply;
import io.ashlar.control.v1.ListReplicasRequest;
import io.ashlar.control.v1.ReplicaInfo;
import io.ashlar.model.Blocks;
import io.ashlar.model.ReplicaMeta;
import io.ashlar.model.VolumeId;
import io.ashlar.protocol.ReplicaMachine;
import io.ashlar.runtime.ReplicaHost;
import io.ashlar.store.ReplicaStore;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.LongSupplier;

/**
 * What this node's disks hold, versioned so that a controller fetches only the replicas that have
 * changed. Store loop only, except for {@link #announcedVersion}.
 */
final class ReplicaInventory {
  static final int CORRUPT_ADDRESSES_MAX = 64;

  /** Smaller changes of a replica's size wait for the controller's periodic request. */
  private static final long SIGNIFICANT_BYTES = 1 << 20;

  private static final int SIGNIFICANT_FRACTION = 64;

  private record Condition(
      long incarnation,
      int promisedEpoch,
      boolean complete,
      boolean shardMissing,
      boolean needsSource,
      List<Long> corrupt) {}

  private record Sample(
      Condition condition,
      long mappedBytes,
      long storedBytes,
      long snapshotBytes,
      SnapshotSpace space) {
    boolean differsSignificantly(Sample old) {
      long bytes = storedBytes + snapshotBytes;
      long change = Math.abs(bytes - old.storedBytes - old.snapshotBytes);
      return !condition.equals(old.condition)
          || change >= Math.max(SIGNIFICANT_BYTES, bytes / SIGNIFICANT_FRACTION);
    }
  }

  /** Lists of primitives, since a node can have tens of thousands of snapshots. */
  private record SnapshotSpace(ImmutableIntArray numbers, ImmutableLongArray bytes) {
    static final SnapshotSpace NONE = of(Map.of());

    static SnapshotSpace of(Map<Integer, Long> bytes) {
      return new SnapshotSpace(
          ImmutableIntArray.copyOf(bytes.keySet()), ImmutableLongArray.copyOf(bytes.values()));
    }
  }

  private record Entry(Sample sample, long version) {}

  private final ReplicaHost replicas;
  private final LongSupplier nanos;
  private final Map<VolumeId, Entry> entries = new HashMap<>();

  /** Starts at random, so that a version of an earlier process is not mistaken for one of ours. */
  private long version = ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE / 2);

  /** Changes since an older version cannot be listed, because a replica was removed. */
  private long oldestBase = version;

  private volatile long announcedVersion;

  ReplicaInventory(ReplicaHost replicas, LongSupplier nanos) {
    this.replicas = replicas;
    this.nanos = nanos;
  }

  /** The version at the last significant change; 0 before the first sample. */
  long announcedVersion() {
    return announcedVersion;
  }

  /**
   * @param exact also record insignificant changes
   */
  void sample(boolean exact) {
    sample(exact, false);
  }

  private void sample(boolean exact, boolean measureSnapshots) {
    boolean significant = announcedVersion == 0;
    if (entries.keySet().removeIf(volume -> replicas.replica(volume).isEmpty())) {
      oldestBase = ++version;
      significant = true;
    }
    for (ReplicaMachine machine : replicas.all()) {
      Entry old = entries.get(machine.meta().volume());
      SnapshotSpace known = old == null ? SnapshotSpace.NONE : old.sample.space;
      Sample now =
          sample(
              machine,
              measureSnapshots ? SnapshotSpace.of(store(machine).reclaimableBytes()) : known);
      boolean differs = old == null || now.differsSignificantly(old.sample);
      if (differs || (exact && !now.equals(old.sample))) {
        entries.put(machine.meta().volume(), new Entry(now, ++version));
      }
      significant |= differs;
    }
    if (significant) {
      announcedVersion = version;
    }
  }

  private Sample sample(ReplicaMachine machine, SnapshotSpace space) {
    ReplicaStore store = store(machine);
    return new Sample(
        new Condition(
            store.meta().incarnation(),
            machine.promise(),
            machine.whole(),
            !store.isComplete(),
            store.meta().source().isPresent(),
            store.corruptBlocks()),
        store.mappedBlocks() * Blocks.BLOCK_BYTES,
        store.storedBytes(),
        store.snapshotBlocks() * Blocks.BLOCK_BYTES,
        space);
  }

  /** The replicas as they are now, without coordinators. */
  ListReplicasReply.Builder list(ListReplicasRequest request) {
    sample(true, request.getSnapshotSpace());
    long since = request.getChangedSince();
    boolean changesOnly = since >= oldestBase && since <= version;
    ListReplicasReply.Builder reply =
        ListReplicasReply.newBuilder().setInventoryVersion(version).setChangesOnly(changesOnly);
    for (ReplicaMachine machine : replicas.all()) {
      Entry entry = entries.get(machine.meta().volume());
      if (!changesOnly || entry.version > since) {
        ReplicaInfo.Builder info = info(machine, entry.sample);
        if (request.getDetailed()) {
          info.addAllSnapshots(MembershipMapping.messages(store(machine).snapshots()));
        }
        if (request.getSnapshotSpace()) {
          entry.sample.space.numbers.forEach(info::addMeasuredSnapshots);
          entry.sample.space.bytes.forEach(info::addReclaimableBytes);
        }
        reply.addReplicas(info);
      }
    }
    return reply;
  }

  private ReplicaInfo.Builder info(ReplicaMachine machine, Sample sample) {
    ReplicaMeta meta = store(machine).meta(); // what is durable: a source that is not needed may go
    Condition condition = sample.condition;
    return ReplicaInfo.newBuilder()
        .setVolumeId(meta.volume().value())
        .setReplica(meta.replica())
        .setIncarnation(condition.incarnation)
        .setPromisedEpoch(condition.promisedEpoch)
        .setView(MembershipMapping.message(meta.promise().view()))
        .setIncomplete(!condition.complete)
        .setShardMissing(condition.shardMissing)
        .setClean(machine.clean())
        .setLeaseExpired(machine.leaseExpired(nanos.getAsLong()))
        .setMappedBytes(sample.mappedBytes)
        .setStoredBytes(sample.storedBytes)
        .setSnapshotBytes(sample.snapshotBytes)
        .setDurableVersion(machine.durableVersion())
        .setSizeBytes(meta.sizeBytes())
        .setNeedsSource(condition.needsSource)
        .setCorruptBlocks(condition.corrupt.size())
        .addAllCorruptAddresses(condition.corrupt.stream().limit(CORRUPT_ADDRESSES_MAX).toList());
  }

  private ReplicaStore store(ReplicaMachine machine) {
    return replicas.store(machine.meta().volume()).orElseThrow();
  }
}
