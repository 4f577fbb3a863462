package io.ashlar.controller.replica;

import io.ashlar.controller.cluster.Cluster;
import io.ashlar.controller.metadata.Records.Versioned;
import io.ashlar.controller.placement.PoolUsage;
import io.ashlar.controller.placement.space.PoolId;
import io.ashlar.controller.placement.space.ReplicaSizes;
import io.ashlar.controller.state.PoolState;
import io.ashlar.controller.state.Publication;
import io.ashlar.controller.state.RestoreChanges;
import io.ashlar.controller.state.SourceLink;
import io.ashlar.controller.state.VolumeFault;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.model.Member;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * Decides whether applications' writes to a pool are about to fail. What Ashlar's own copies and
 * unhydrated clones take does not count. One thread.
 */
public final class WritePressure {
  /** No copy may take this last part of a pool. */
  private static final int FREE_PERCENT_MIN = 2;

  /** A node refuses growth with up to this much free: its reserve, and the credit of writers. */
  private static final long UNUSABLE_BYTES_PER_REPLICA = 64L << 20;

  /** Enough to delete a replica and reclaim its segments. */
  private static final Duration HORIZON = Duration.ofSeconds(30);

  /** Longer than the time between two reports of a pool. */
  private static final Duration SAMPLE_INTERVAL = Duration.ofMillis(1500);

  /**
   * @param sustained the lower of the last two rates, so that one burst is no trend
   */
  private record Sample(long atNanos, long freeBytes, double bytesPerNano, double sustained) {}

  private final Cluster cluster;
  private final ReplicaSizes sizes;
  private final Map<PoolId, Sample> samples = new HashMap<>();

  public WritePressure(Cluster cluster, ReplicaSizes sizes) {
    this.cluster = cluster;
    this.sizes = sizes;
  }

  public void forgetOldSamples() {
    samples.values().removeIf(it -> cluster.platform().nanos() - it.atNanos > HORIZON.toNanos());
  }

  /** The bytes that the pool has to gain; none if 0 or less. */
  public long shortfall(PoolId id, PoolState pool) {
    if (!PoolUsage.HIGH.isReached(pool, 0)) {
      return 0;
    }
    boolean written = false;
    boolean refused = false;
    boolean copying = false;
    long replicas = 0;
    long ownBytes = 0;
    for (Versioned<VolumeRecord> stored : cluster.volumesOn(id.node())) {
      VolumeRecord volume = stored.value();
      for (Member member :
          volume.replicas().stream().filter(it -> PoolId.of(it).equals(id)).toList()) {
        replicas++;
        boolean filled =
            RestoreChanges.active(volume)
                .filter(it -> it.applied().isEmpty() && !it.demoted())
                .isPresent();
        if (filled
            || SourceLink.copiesSource(volume, member)
            || RestoreChanges.isScratch(volume)
            || (!member.inSync() && member.lastInSync() == 0)) {
          copying = true;
          ownBytes += sizes.of(member, volume.id()).map(ReplicaSizes.Size::atMostBytes).orElse(0L);
        } else if (!member.inSync() || volume.membership().rollback() != 0) {
          copying |= volume.membership().coordinator().isPresent();
        } else if (RestoreChanges.active(volume).isPresent()) {
          copying |= volume.membership().inUse();
        } else if (volume.membership().inUse()
            && volume.publication().filter(Publication::readOnly).isEmpty()) {
          written = true;
          refused |= cluster.health().of(volume).has(VolumeFault.Kind.OUT_OF_SPACE);
        }
      }
    }
    if (copying || !written) {
      samples.remove(id);
    }
    long needed =
        Math.max(
            pool.totalBytes() / 100 * FREE_PERCENT_MIN,
            copying || !written ? 0 : expectedGrowth(id, pool));
    long shortfall = written ? needed - pool.freeBytes() - ownBytes : 0;
    return refused
        ? Math.max(shortfall, unusableBytes(pool, replicas) - pool.freeBytes())
        : shortfall;
  }

  /**
   * A refused writer takes no more space, so neither a rate nor a percentage finds it. Its report
   * outlasts the shortage and may concern another replica, so it counts only in a pool this full.
   */
  private long unusableBytes(PoolState pool, long replicas) {
    return Math.min(
        replicas * UNUSABLE_BYTES_PER_REPLICA, cluster.placement().space().marginBytes(pool));
  }

  /** At most the margin that copies leave, since a small pool is always seconds from full. */
  private long expectedGrowth(PoolId id, PoolState pool) {
    long now = cluster.platform().nanos();
    Sample last = samples.getOrDefault(id, new Sample(now, pool.freeBytes(), 0, 0));
    if (now - last.atNanos >= SAMPLE_INTERVAL.toNanos()) {
      double rate = (double) (last.freeBytes - pool.freeBytes()) / (now - last.atNanos);
      last = new Sample(now, pool.freeBytes(), rate, Math.min(rate, last.bytesPerNano));
    }
    samples.put(id, last);
    return Math.min(
        (long) (last.sustained * HORIZON.toNanos()), cluster.placement().space().marginBytes(pool));
  }
}
