package io.ashlar.controller.volume.expand;

import io.ashlar.controller.cluster.Cluster;
import io.ashlar.controller.platform.ClaimSize;
import io.ashlar.controller.platform.orchestrator.Claims;
import io.ashlar.controller.platform.orchestrator.Events;
import io.ashlar.controller.state.ClaimState;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.state.RefusedException.Kind;
import io.ashlar.controller.volume.expand.FileSystemSurvey.Due;
import io.ashlar.env.Clock;
import io.ashlar.model.ByteSizes;
import io.ashlar.model.VolumeId;
import io.ashlar.model.VolumeParameter;
import java.time.Duration;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Raises the request of claims whose file system has reached its threshold. Kubernetes then expands
 * the volume as if a user had asked. Runs on one thread of the leader.
 *
 * <p>An expansion cannot be undone. So each needs a claim with none in progress, a sample taken
 * after that claim was read, and a compare-and-set on the claim.
 */
public final class AutoExpander {
  /** Bounds the load on the API server. */
  private static final int CLAIMS_PER_STEP = 25;

  private static final Duration BLOCKED_RETRY = Duration.ofMinutes(1);

  /** The kubelet grows a file system at the pod's next sync, within two minutes. */
  private static final Duration EXPANSION_TIMEOUT = Duration.ofMinutes(5);

  /** Kubernetes keeps an event for an hour. */
  private static final Duration WARNING_INTERVAL = Duration.ofMinutes(50);

  private enum Obstacle {
    MAXIMUM,
    POOL,
    KUBERNETES,
    UNFINISHED
  }

  /** What is remembered of a volume while it is due. */
  private static final class Progress {
    long nextAttemptAt;
    Optional<Long> expandingSince = Optional.empty();
    long requestedBytes;
    final Map<Obstacle, Long> warnedAt = new EnumMap<>(Obstacle.class);

    Progress(long now) {
      nextAttemptAt = now;
    }
  }

  private final Cluster cluster;
  private final FileSystemSurvey survey;
  private final Claims claims;
  private final Events events;
  private final Clock clock;
  private final Map<VolumeId, Progress> progress = new HashMap<>();

  public AutoExpander(Cluster cluster, FileSystemSurvey survey, Claims claims, Events events) {
    this.cluster = cluster;
    this.survey = survey;
    this.claims = claims;
    this.events = events;
    this.clock = cluster.platform();
  }

  public void step() {
    List<Due> due = survey.due();
    progress
        .keySet()
        .retainAll(due.stream().map(it -> it.volume().id()).collect(Collectors.toSet()));
    if (due.isEmpty() || !cluster.nodes().isLivenessKnown()) {
      return;
    }
    Map<VolumeId, ClaimState> bound = claims.bound();
    Map<Due, ClaimSize> settled = new LinkedHashMap<>();
    for (Due each : next(due, bound.keySet())) {
      VolumeId volume = each.volume().id();
      progressOf(each).nextAttemptAt = clock.nanos();
      claims
          .sizeOf(volume, bound.get(volume))
          .filter(claim -> isSettled(each, claim))
          .ifPresent(claim -> settled.put(each, claim));
    }
    if (!settled.isEmpty()) {
      GrowthBudget budget = new GrowthBudget(cluster);
      due.forEach(it ->
          budget.reserve(
              it.volume(), progressOf(it).requestedBytes - it.volume().spec().sizeBytes()));
      settled.forEach(
          (each, claim) -> survey.confirm(each).ifPresent(now -> expand(now, claim, budget)));
    }
  }

  private Progress progressOf(Due due) {
    return progress.computeIfAbsent(due.volume().id(), _ -> new Progress(clock.nanos()));
  }

  /** Those that have waited longest, so that claims that cannot grow keep no other waiting. */
  private List<Due> next(List<Due> due, Set<VolumeId> bound) {
    return due.stream()
        .filter(it -> bound.contains(it.volume().id()) && cluster.isVerified(it.volume()))
        .filter(it -> progressOf(it).nextAttemptAt - clock.nanos() <= 0)
        .sorted(Comparator.comparingLong(it -> progressOf(it).nextAttemptAt))
        .limit(CLAIMS_PER_STEP)
        .toList();
  }

  private boolean isSettled(Due due, ClaimSize claim) {
    Progress its = progressOf(due);
    its.requestedBytes = claim.requestedBytes();
    if (!claim.isExpanding()) {
      its.expandingSince = Optional.empty();
      return true;
    }
    long since = its.expandingSince.orElse(clock.nanos());
    its.expandingSince = Optional.of(since);
    if (clock.nanos() - since > EXPANSION_TIMEOUT.toNanos()) {
      blocked(
          due,
          Obstacle.UNFINISHED,
          "its expansion to %s has not finished. See the claim's conditions and events."
              .formatted(ByteSizes.roundedUp(claim.requestedBytes())));
    }
    return false;
  }

  private void expand(Due due, ClaimSize claim, GrowthBudget pools) {
    // A volume can be larger than its claim says, after "ashlar volume resize".
    long size = Math.max(claim.capacityBytes(), due.volume().spec().sizeBytes());
    long max = ExpandRule.wholeMebibytes(due.rule().maxBytes());
    if (max <= size) {
      blocked(
          due,
          Obstacle.MAXIMUM,
          "it has reached its maximum of %s. Raise %s, or delete files."
              .formatted(ByteSizes.roundedUp(max), VolumeParameter.AUTO_EXPAND_MAX.key()));
      return;
    }
    Optional<GrowthBudget.Headroom> headroom = pools.of(due.volume(), due.use().availableBytes());
    if (headroom.isEmpty()) {
      return;
    }
    long wanted = Math.min(max, due.rule().wantedBytes(size, due.use()));
    long bytes = Math.min(wanted, ExpandRule.wholeMebibytes(size + headroom.get().bytes()));
    if (bytes < wanted && bytes - size < ExpandRule.growthBytesMin(size)) {
      blocked(
          due,
          Obstacle.POOL,
          "its pool on node %s has no space for more. Add or grow a disk there."
              .formatted(headroom.get().node()));
      return;
    }
    String limit =
        bytes < wanted
            ? "the pool on node " + headroom.get().node()
            : bytes == max ? VolumeParameter.AUTO_EXPAND_MAX.key() : "";
    request(due, claim, size, bytes, limit)
        .ifPresent(granted -> pools.reserve(due.volume(), granted - size));
  }

  /**
   * Halves the growth until a quota admits it, and returns the new request.
   *
   * @param limit what allows no more than {@code bytes}; empty if the rule wants no more
   */
  private OptionalLong request(Due due, ClaimSize claim, long size, long bytes, String limit) {
    try {
      claims.request(claim, bytes);
    } catch (RefusedException refused) {
      long less = ExpandRule.wholeMebibytes(size + (bytes - size) / 2);
      if (refused.kind() == Kind.SIZE && less - size >= ExpandRule.growthBytesMin(size)) {
        return request(due, claim, size, less, "the namespace's quota or limit");
      }
      if (refused.kind() == Kind.SIZE || refused.kind() == Kind.WRONG_STATE) {
        blocked(due, Obstacle.KUBERNETES, "Kubernetes refuses: " + refused.getMessage());
      }
      return OptionalLong.empty();
    }
    Progress its = progressOf(due);
    its.requestedBytes = bytes;
    its.warnedAt.clear();
    events.volume(
        due.volume().id(),
        Events.normal(
            "AutoExpanded",
            "The file system is %d%% full: the claim grows from %s to %s%s.",
            (int) due.use().percent(),
            ByteSizes.roundedUp(size),
            ByteSizes.roundedUp(bytes),
            limit.isEmpty() ? "" : ", limited by " + limit));
    return OptionalLong.of(bytes);
  }

  private void blocked(Due due, Obstacle obstacle, String why) {
    Progress its = progressOf(due);
    long now = clock.nanos();
    its.nextAttemptAt = now + BLOCKED_RETRY.toNanos();
    its.warnedAt.values().removeIf(at -> now - at >= WARNING_INTERVAL.toNanos());
    if (its.warnedAt.putIfAbsent(obstacle, now) == null) {
      events.volume(
          due.volume().id(),
          Events.warning(
              "AutoExpandBlocked",
              "The file system is %d%% full and the claim cannot grow: %s",
              (int) due.use().percent(),
              why));
    }
  }
}
