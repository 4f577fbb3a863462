package io.ashlar.controller.placement.space;

import io.ashlar.controller.metadata.Records;
import io.ashlar.controller.metadata.Records.Versioned;
import io.ashlar.controller.placement.Placement;
import io.ashlar.controller.state.TrashEntry;
import io.ashlar.controller.state.VolumeKeys;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.env.Clock;
import io.ashlar.model.Member;
import io.ashlar.model.VolumeId;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The space that the trash can give back, what it is about to, and what new replicas have asked of
 * it. Thread-safe.
 */
public final class TrashSpace {
  /** A pool lacks this much for a live volume. */
  public record Request(PoolId pool, long bytes, String purpose) {}

  /** Space that a pool is about to get back. */
  private record Freed(Member member, VolumeId volume, long bytes) {}

  private final Records<VolumeRecord> volumes;
  private final ReplicaSizes sizes;
  private final Clock clock;

  /** When each purged volume was last seen with its replicas. */
  private final Map<Freed, Long> freedAtNanos = new ConcurrentHashMap<>();

  private final Map<PoolId, Request> requests = new LinkedHashMap<>();

  TrashSpace(Records<VolumeRecord> volumes, ReplicaSizes sizes, Clock clock) {
    this.volumes = volumes;
    this.sizes = sizes;
    this.clock = clock;
  }

  /** The volumes that give way to live ones, oldest first. */
  public List<Versioned<VolumeRecord>> yielding() {
    return volumes.cached().withTerm(TrashEntry.TERM).stream()
        .filter(it -> TrashEntry.yields(it.value()))
        .sorted(Comparator.comparing(Versioned::value, TrashEntry.OLDEST_FIRST))
        .toList();
  }

  /** What purging the volume would free in the pool. */
  public long bytesOf(VolumeRecord volume, PoolId pool) {
    return volume.replicas().stream()
        .filter(it -> PoolId.of(it).equals(pool))
        .mapToLong(it -> bytesOf(volume, it))
        .sum();
  }

  private long bytesOf(VolumeRecord volume, Member member) {
    return TrashEntry.yields(volume)
        ? sizes.of(member, volume.id()).map(ReplicaSizes.Size::atMostBytes).orElse(0L)
        : 0;
  }

  /** What each pool would gain if the trash were emptied. */
  public Map<PoolId, Long> reclaimableBytes() {
    Map<PoolId, Long> bytes = new HashMap<>();
    for (Versioned<VolumeRecord> volume : volumes.cached().withTerm(TrashEntry.TERM)) {
      for (Member member : volume.value().replicas()) {
        bytes.merge(PoolId.of(member), bytesOf(volume.value(), member), Long::sum);
      }
    }
    return bytes;
  }

  /**
   * What recent purges have freed in the pool.
   *
   * @param reportDelay after which the pool's report no longer counts a deleted replica
   */
  public long freedBytes(PoolId pool, Duration reportDelay) {
    trim();
    long now = clock.nanos();
    return freedAtNanos.entrySet().stream()
        .filter(it ->
            PoolId.of(it.getKey().member()).equals(pool)
                && now - it.getValue() <= reportDelay.toNanos())
        .mapToLong(it -> it.getKey().bytes())
        .sum();
  }

  /** False if the record has changed, as it does when a restore begins. */
  public boolean purge(Versioned<VolumeRecord> volume) {
    VolumeRecord record = volume.value();
    List<Freed> freed =
        record.replicas().stream()
            .map(it -> new Freed(it, record.id(), bytesOf(record, it)))
            .filter(it -> it.bytes() > 0)
            .toList();
    if (volumes.swap(volume, TrashEntry.purged(record)).isEmpty()) {
      return false;
    }
    freed.forEach(it -> freedAtNanos.put(it, clock.nanos()));
    return true;
  }

  /**
   * Asks for space in the pools that lack the least, for the copies that a plan could not place.
   *
   * @return how many more copies will fit once the trash has given way
   */
  public int request(Placement.Plan plan, int copies, String purpose) {
    List<Request> granted = coverable(plan, copies, purpose);
    granted.forEach(this::add);
    return granted.size();
  }

  /** How many more copies such a request would make fit. */
  public int wouldFit(Placement.Plan plan, int copies) {
    return coverable(plan, copies, "").size();
  }

  /** Asks for space in one pool. False if the trash does not hold that much, and so stays. */
  boolean request(PoolId pool, long bytes, String purpose) {
    Request request = new Request(pool, bytes, purpose);
    boolean granted = covers(reclaimableBytes(), request);
    if (granted) {
      add(request);
    }
    return granted;
  }

  private List<Request> coverable(Placement.Plan plan, int copies, String purpose) {
    int missing = copies - plan.chosen().size();
    if (missing <= 0 || plan.shortfalls().isEmpty()) {
      return List.of();
    }
    Map<PoolId, Long> reclaimable = reclaimableBytes();
    return plan.shortfalls().stream()
        .map(it -> new Request(new PoolId(it.pool().node(), it.pool().pool()), it.bytes(), purpose))
        .filter(it -> covers(reclaimable, it))
        .sorted(
            Comparator.comparingLong(it -> it.bytes() - freedBytes(it.pool(), SpaceView.SETTLE)))
        .limit(missing)
        .toList();
  }

  private boolean covers(Map<PoolId, Long> reclaimable, Request request) {
    return reclaimable.getOrDefault(request.pool(), 0L)
            + freedBytes(request.pool(), SpaceView.SETTLE)
        >= Math.max(1, request.bytes());
  }

  private synchronized void add(Request request) {
    requests.merge(
        request.pool(), request, (one, other) -> one.bytes() >= other.bytes() ? one : other);
  }

  /** The requests since the last call. A caller that still lacks space repeats its own. */
  public synchronized List<Request> takeRequests() {
    List<Request> all = List.copyOf(requests.values());
    requests.clear();
    return all;
  }

  void trim() {
    long now = clock.nanos();
    freedAtNanos.replaceAll((it, at) -> isBeingDeleted(it) ? now : at);
    freedAtNanos.values().removeIf(at -> now - at > SpaceView.SETTLE.toNanos());
  }

  private boolean isBeingDeleted(Freed freed) {
    Optional<Versioned<VolumeRecord>> found =
        VolumeKeys.ofId(freed.volume().value()).flatMap(volumes.cached()::get);
    return found.isPresent()
        && found.get().value().id().equals(freed.volume())
        && sizes.of(freed.member(), freed.volume()).isPresent();
  }
}
