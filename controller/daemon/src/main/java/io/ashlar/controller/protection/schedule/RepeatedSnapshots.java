package io.ashlar.controller.protection.schedule;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.ashlar.control.v1.ListBlocksReply;
import io.ashlar.controller.cluster.request.Deadline;
import io.ashlar.controller.snapshot.SnapshotContent;
import io.ashlar.controller.snapshot.SnapshotService;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.state.VolumeSnapshot;
import io.ashlar.model.Snapshot;
import io.ashlar.model.Version;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Finds the snapshots that hold the same data as the one before. Thread-safe. */
public final class RepeatedSnapshots {
  private final SnapshotService snapshotService;
  private final Supplier<Deadline> deadlines;
  private final boolean asksReplicas;

  /** Pairs of snapshots that the replicas have compared. Losing an entry costs a comparison. */
  private final Cache<List<Object>, Boolean> compared =
      CacheBuilder.newBuilder().maximumSize(100_000).build();

  /**
   * @param asksReplicas false for a report, which may then list a repeated snapshot as kept
   */
  public RepeatedSnapshots(
      SnapshotService snapshotService, Supplier<Deadline> deadlines, boolean asksReplicas) {
    this.asksReplicas = asksReplicas;
    this.snapshotService = snapshotService;
    this.deadlines = deadlines;
  }

  /** The first of equal ones stays, and so does one that its group needs. */
  List<VolumeSnapshot> without(VolumeRecord volume, List<VolumeSnapshot> newestFirst) {
    List<VolumeSnapshot> distinct = new ArrayList<>();
    for (VolumeSnapshot snapshot : newestFirst.reversed()) {
      if (distinct.isEmpty()
          || snapshot.isOfGroup()
          || !repeats(volume, distinct.getLast(), snapshot)) {
        distinct.add(snapshot);
      }
    }
    return distinct.reversed();
  }

  /**
   * A snapshot's version is that of the last write before it. Without a write in its epoch it is
   * the epoch's start, and only the replicas know whether an earlier coordinator wrote.
   */
  private boolean repeats(VolumeRecord volume, VolumeSnapshot older, VolumeSnapshot newer) {
    Snapshot base = volume.membership().snapshot(older.number()).orElseThrow();
    Snapshot next = volume.membership().snapshot(newer.number()).orElseThrow();
    return older.sizeBytes() == newer.sizeBytes()
        && (base.version() == next.version()
            || (asksReplicas
                && Version.sequence(next.version()) == 0
                && hasSameBlocks(new SnapshotContent(volume, newer, next), base)));
  }

  /** Whether a snapshot of the attached volume would now repeat this one. */
  boolean wouldRepeat(VolumeRecord volume, VolumeSnapshot newest) {
    Optional<Snapshot> base = volume.membership().snapshot(newest.number());
    return base.isPresent()
        && newest.sizeBytes() == volume.spec().sizeBytes()
        && snapshotService.currentVersion(volume, deadlines.get()).stream()
            .anyMatch(version ->
                version == base.get().version()
                    || compared
                        .asMap()
                        .getOrDefault(List.of(volume.id(), base.get(), version), false));
  }

  private boolean hasSameBlocks(SnapshotContent newer, Snapshot base) {
    List<Object> pair = List.of(newer.volume().id(), base, newer.snapshot().version());
    Boolean known = compared.getIfPresent(pair);
    if (known != null) {
      return known;
    }
    try {
      ListBlocksReply page;
      long from = 0;
      do {
        page = snapshotService.listBlocks(newer, Optional.of(base), from);
        from = page.getNextBlock();
      } while (page.getRangesCount() == 0 && page.hasNextBlock());
      compared.put(pair, page.getRangesCount() == 0);
      return page.getRangesCount() == 0;
    } catch (RefusedException unreachable) {
      return false;
    }
  }
}
