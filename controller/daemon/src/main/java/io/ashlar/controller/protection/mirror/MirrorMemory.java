package io.ashlar.controller.protection.mirror;

import io.ashlar.controller.platform.Platform;
import io.ashlar.controller.protection.repository.Targets;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.state.backup.MirrorRecord;
import io.ashlar.controller.state.backup.MirrorRecord.Phase;
import io.ashlar.controller.state.backup.MirrorSpec;
import io.ashlar.model.VolumeId;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * What the leader remembers of a mirror while its spec and phase stay the same. Losing it only
 * repeats a listing or a check.
 */
final class MirrorMemory {
  /** A stuck mirror asks the orchestrator and the target, so it is not retried every second. */
  private static final Duration RETRY_DELAY = Duration.ofSeconds(5);

  /** For the checks that ask the orchestrator. */
  private static final Duration CHECK_INTERVAL = Duration.ofMinutes(1);

  private static final Duration WAIT_MAX = Duration.ofMinutes(10);

  private final MirrorSpec spec;
  private final Phase phase;
  private final Platform platform;
  private final Targets targets;
  private final Map<VolumeId, Long> firstSeenMillis = new HashMap<>();
  private volatile long steppedNanos;
  private long progressNanos;
  private long checkedNanos;
  private List<VolumeId> checked = List.of();
  private boolean listingRequested;

  MirrorMemory(MirrorRecord mirror, Platform platform, Targets targets) {
    this.spec = mirror.spec();
    this.phase = mirror.phase();
    this.platform = platform;
    this.targets = targets;
    steppedNanos = platform.nanos();
    progressNanos = platform.nanos();
  }

  boolean isOf(MirrorRecord mirror) {
    return spec.equals(mirror.spec()) && phase == mirror.phase();
  }

  private boolean hasPassed(Duration time, long sinceNanos) {
    return platform.nanos() - sinceNanos >= time.toNanos();
  }

  void stepped() {
    steppedNanos = platform.nanos();
  }

  boolean isBackingOff(MirrorRecord mirror) {
    return mirror.stuck() && isOf(mirror) && !hasPassed(RETRY_DELAY, steppedNanos);
  }

  /**
   * Runs a decision once the target was listed after the request. A decision that is refused gets a
   * new listing, since the last one may be old by the time that the problem is resolved.
   */
  MirrorRecord afterListing(MirrorRecord mirror, Supplier<MirrorRecord> decision) {
    if (!listingRequested) {
      var _ = targets.sync(spec.target());
      listingRequested = true;
    }
    if (targets.get(spec.target()).value().pending()) {
      return mirror.stuck()
          ? mirror
          : mirror.saying("the target is being searched for new backups");
    }
    listingRequested = false;
    MirrorRecord next = decision.get();
    listingRequested = !next.stuck();
    return next;
  }

  void forgetListing() {
    listingRequested = false;
  }

  void requireTarget() {
    targets.requireAvailable(spec.target());
  }

  /** Runs a check again if it has failed, the volumes have changed, or its interval has passed. */
  void checkLately(MirrorVolumes volumes, Runnable check) {
    List<VolumeId> ids = volumes.all().stream().map(VolumeRecord::id).toList();
    if (!ids.equals(checked) || hasPassed(CHECK_INTERVAL, checkedNanos)) {
      checked = List.of();
      firstSeenMillis.keySet().retainAll(ids);
      check.run();
      checked = ids;
      checkedNanos = platform.nanos();
    }
  }

  long firstSeenMillis(VolumeRecord volume) {
    return firstSeenMillis.computeIfAbsent(volume.id(), _ -> platform.epochMillis());
  }

  /** Reports standbys that keep waiting for something that normally passes. */
  MirrorRecord reportingStall(MirrorRecord before, MirrorRecord after, MirrorVolumes volumes) {
    boolean waits = after.hasStandbys() && (after.held().isEmpty() || !after.message().isEmpty());
    boolean downloads = !volumes.in(it -> it.applying().isPresent()).isEmpty();
    if (!waits || downloads || !after.held().equals(before.held()) || !isOf(after)) {
      progressNanos = platform.nanos();
    }
    if (after.stuck() || !hasPassed(WAIT_MAX, progressNanos)) {
      return after;
    }
    return after.stuckOn(
        "it has made no progress for %d minutes: %s"
            .formatted(
                WAIT_MAX.toMinutes(),
                after.message().isEmpty()
                    ? "the standbys hold no common instant"
                    : after.message()));
  }
}
