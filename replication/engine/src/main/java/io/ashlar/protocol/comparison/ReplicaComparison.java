package io.ashlar.protocol.comparison;

import static io.ashlar.model.Blocks.EXTENT_BLOCKS;

import io.ashlar.model.Blocks;
import io.ashlar.model.ChangedExtents;
import io.ashlar.model.ComparisonProgress;
import io.ashlar.model.Snapshot;
import io.ashlar.model.Version;
import io.ashlar.protocol.CoordinatorState;
import io.ashlar.protocol.io.WritePipeline;
import io.ashlar.protocol.peer.MemberLink;
import io.ashlar.protocol.snapshot.SnapshotPath;
import io.ashlar.protocol.state.CoordinatorContext;
import io.ashlar.wire.Comparison;
import io.ashlar.wire.Sweep;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Compares in-sync replicas, window by window, while I/O continues (I42). Digests select the
 * extents that may differ. Each of those is then compared block by block at the watermark: every
 * replica has applied the writes up to it, and blocks with a later write are left out of the
 * volume's view. So a write in flight is never reported. Loop thread only.
 */
public final class ReplicaComparison {
  private static final int WINDOW_EXTENTS_MIN = 16;
  private static final int DESCRIBES_MAX = 32;

  /** The window is sized to take about this long, since an interruption repeats it. */
  private static final long WINDOW_NANOS = 250_000_000;

  private static final long RETRY_NANOS = 200_000_000;

  /** Beside client I/O, the comparison works for a quarter of the time. */
  private static final int PAUSE_PER_WORK = 3;

  private final CoordinatorContext context;
  private final WritePipeline writes;
  private final SnapshotPath snapshots;

  /** Null until a comparison is requested. */
  private ComparisonProgress progress;

  /** The progress with the current window's counts so far, and that window's end as its cursor. */
  private ComparisonProgress window;

  /** The window's extents that have yet to be compared block by block. */
  private final TreeSet<Long> suspects = new TreeSet<>();

  private int windowExtents = 256;
  private long notBefore = Long.MIN_VALUE;

  // The step in flight: the digests of a window, or the indexes of some suspects.
  private final NavigableMap<Long, Round> rounds = new TreeMap<>();
  private final NavigableMap<Long, Long> writtenMasks = new TreeMap<>();
  private List<Snapshot> views = List.of();
  private long startedAt;
  private long watermark;
  private boolean sawClients;

  public ReplicaComparison(
      CoordinatorContext context, WritePipeline writes, SnapshotPath snapshots) {
    this.context = context;
    this.writes = writes;
    this.snapshots = snapshots;
  }

  /**
   * Starts or resumes a comparison, unless it is further along here, and returns its progress. It
   * replaces any other.
   */
  public ComparisonProgress resume(ComparisonProgress from) {
    if (progress == null || progress.id() != from.id() || progress.cursor() < from.cursor()) {
      progress = from;
      window = null;
      suspects.clear();
      endStep();
    }
    return progress;
  }

  public boolean isRunning() {
    return progress != null && !progress.isFinished();
  }

  /**
   * @param clientsWait whether a front-end request is in progress
   */
  public void pump(boolean clientsWait) {
    if (!isRunning()) {
      return;
    }
    sawClients |= clientsWait;
    if (!rounds.isEmpty() && rounds.values().stream().noneMatch(Round::isPending)) {
      finishStep();
    }
    if (rounds.isEmpty() && isRunning() && context.now() >= notBefore) {
      members().ifPresent(this::startStep);
    }
  }

  /** Empty unless every compared replica is in sync, trusted and connected. */
  private Optional<List<MemberLink>> members() {
    if (context.status().state() != CoordinatorState.SERVING) {
      return Optional.empty();
    }
    List<MemberLink> readable = context.members().of(context.sets().readableMask());
    List<MemberLink> members = new ArrayList<>();
    for (long replica : progress.replicas()) {
      for (MemberLink member : readable) {
        if (member.member().replica() == replica && snapshots.isConfirmedBy(member)) {
          members.add(member);
        }
      }
    }
    return members.size() == progress.sides().size() ? Optional.of(members) : Optional.empty();
  }

  private void startStep(List<MemberLink> members) {
    views = snapshots.announced();
    watermark = writes.watermark();
    if (!views.isEmpty() && views.getLast().version() > watermark) {
      return; // the newest snapshot still awaits writes
    }
    startedAt = context.now();
    int epoch = context.epoch();
    if (window == null) {
      long from = progress.cursor();
      rounds.put(
          from,
          new Round(
              context,
              members,
              id -> new Comparison.Compare(id, epoch, from, windowExtents, views)));
      return;
    }
    for (long extent : suspects.stream().limit(DESCRIBES_MAX).toList()) {
      writtenMasks.put(extent, 0L);
      rounds.put(
          extent,
          new Round(
              context,
              members,
              id -> new Sweep.Describe(id, epoch, watermark + 1, Version.NONE, extent)));
    }
    writes.watch(this::written);
  }

  private void written(long firstBlock, long blocks) {
    long endBlock = firstBlock + blocks;
    writtenMasks
        .subMap(Blocks.extentOf(firstBlock), Blocks.extentOf(endBlock - 1) + 1)
        .replaceAll((extent, mask) -> {
          long from = Math.max(0, firstBlock - extent * EXTENT_BLOCKS);
          long end = Math.min(EXTENT_BLOCKS, endBlock - extent * EXTENT_BLOCKS);
          return mask | (-1L >>> (EXTENT_BLOCKS - (end - from))) << from;
        });
  }

  private void finishStep() {
    long tookNanos = context.now() - startedAt;
    boolean valid = isStepValid();
    boolean advanced;
    if (window == null) {
      resizeWindow(valid ? tookNanos : Long.MAX_VALUE);
      advanced = valid && findSuspects();
    } else {
      advanced = valid && compareSuspects();
    }
    long pause = sawClients ? tookNanos * PAUSE_PER_WORK : 0;
    notBefore = context.now() + (advanced ? pause : Math.max(pause, RETRY_NANOS));
    endStep();
    if (window != null && suspects.isEmpty()) {
      finishWindow();
    }
  }

  private boolean isStepValid() {
    Optional<List<MemberLink>> members = members();
    // A write can move a differing block into a snapshot that the step did not cover.
    boolean missedSnapshot =
        writes.lastVersion() > watermark
            && !new HashSet<>(views).containsAll(snapshots.announced());
    return !missedSnapshot
        && members.isPresent()
        && rounds.values().stream().allMatch(round -> round.isFrom(members.get()));
  }

  private void resizeWindow(long tookNanos) {
    if (tookNanos < WINDOW_NANOS / 2) {
      windowExtents = Math.min(Comparison.Compare.EXTENTS_MAX, windowExtents * 2);
    } else if (tookNanos > WINDOW_NANOS * 2) {
      windowExtents = Math.max(WINDOW_EXTENTS_MIN, windowExtents / 2);
    }
  }

  private boolean findSuspects() {
    List<Comparison.Compared> all =
        rounds.firstEntry().getValue().responses(Comparison.Compared.class);
    long end = all.stream().mapToLong(Comparison.Compared::end).min().orElse(0);
    if (end <= progress.cursor()) {
      return false;
    }
    Set<Long> groups = new HashSet<>();
    all.forEach(each -> groups.addAll(each.digests().subMap(progress.cursor(), end).keySet()));
    for (long group : groups) {
      Long first = all.getFirst().digests().get(group);
      if (all.stream().anyMatch(each -> !Objects.equals(first, each.digests().get(group)))) {
        for (int i = 0; i < Comparison.Compared.GROUP_EXTENTS; i++) {
          suspects.add(group + i);
        }
      }
    }
    suspects.tailSet(Blocks.extentsIn(context.sizeBytes())).clear();
    window = progress.at(end);
    return true;
  }

  private boolean compareSuspects() {
    // A snapshot that was deleted meanwhile may be gone from only some of the indexes.
    List<Snapshot> kept =
        views.stream().filter(new HashSet<>(snapshots.announced())::contains).toList();
    int before = suspects.size();
    rounds.forEach((extent, round) -> {
      List<Sweep.Described> indexes = round.responses(Sweep.Described.class);
      if (!indexes.isEmpty()) {
        window =
            window.plus(
                ExtentTally.of(progress.replicas(), indexes, kept, writtenMasks.get(extent)));
        suspects.remove(extent);
      } else if (round.hasFailure()) {
        window = window.withUnreadableExtent();
        suspects.remove(extent);
      }
    });
    return suspects.size() < before;
  }

  private void endStep() {
    rounds.clear();
    writtenMasks.clear();
    writes.stopWatching();
    sawClients = false;
  }

  private void finishWindow() {
    boolean last = window.cursor() >= Blocks.extentsIn(context.sizeBytes());
    progress = last ? window.at(ChangedExtents.END) : window;
    window = null;
    if (last) {
      context
          .status()
          .log(
              "event=compared replicas=%s differing_blocks=%s unreadable_extents=%s"
                  .formatted(
                      progress.sides().size(),
                      progress.differingBlocks(),
                      progress.unreadableExtents()));
    }
  }
}
