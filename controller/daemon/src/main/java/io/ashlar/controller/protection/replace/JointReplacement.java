package io.ashlar.controller.protection.replace;

import io.ashlar.controller.cluster.Cluster;
import io.ashlar.controller.platform.Step;
import io.ashlar.controller.protection.rewind.VolumeHolds;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.state.Replacement;
import io.ashlar.controller.state.RestoreChanges;
import io.ashlar.model.VolumeId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Keeps the replacements of one restore in step, so that no pod runs with only some of its restored
 * volumes. None stops its pods before all data is there, and none switches before all volumes are
 * vacated. From then on none gives up by itself.
 */
record JointReplacement(Cluster cluster, Replacement own) {
  /** How long the request, or its repetition, may take to record all members. */
  private static final Duration RECORDING_MAX = Duration.ofMinutes(10);

  /**
   * What the replacement waits for before its next phase.
   *
   * @throws RefusedException if another member has failed
   */
  Optional<String> waitingFor() {
    for (VolumeId id : own.together()) {
      if (!id.equals(own.displaced())) {
        Optional<String> reason = waitingFor(id);
        if (reason.isPresent()) {
          return reason;
        }
      }
    }
    return Optional.empty();
  }

  /** The other members that a record still shows. */
  private List<Replacement> others() {
    return own.together().stream()
        .filter(it -> !it.equals(own.displaced()))
        .flatMap(it -> cluster.volume(it).flatMap(volume -> volume.value().replacement()).stream())
        .filter(it -> it.together().equals(own.together()))
        .toList();
  }

  /**
   * Switches once all members are about to.
   *
   * @param fail takes the reason, if another member has failed first
   */
  Step commit(Supplier<Step> switchOver, Function<String, Step> fail) {
    List<Replacement> others = others();
    for (Replacement other : others) {
      if (!other.failure().isEmpty()) {
        return fail.apply(failureOf(other).getMessage());
      }
    }
    for (Replacement other : others) {
      if (other.precedesSwitch()) {
        return VolumeHolds.waitFor(notReady(other));
      }
    }
    return switchOver.get();
  }

  private static RefusedException failureOf(Replacement other) {
    return refusal(
        "claim %s of the same restore was not replaced: %s",
        other.before().claim().name(), other.failure());
  }

  private static String notReady(Replacement other) {
    return "claim %s of the same restore is not ready".formatted(other.before().claim().name());
  }

  private Optional<String> waitingFor(VolumeId id) {
    Optional<Replacement> found =
        cluster
            .volume(id)
            .flatMap(it -> it.value().replacement())
            .filter(it -> it.together().equals(own.together()) && !isEarlierAttempt(it));
    if (found.isEmpty()) {
      if (cluster.platform().epochMillis() - own.requestedMillis() > RECORDING_MAX.toMillis()) {
        throw refusal(
            "the replacement of volume %s, which belongs to the same restore, has not begun", id);
      }
      return Optional.of("the replacement of volume %s has not begun".formatted(id));
    }
    Replacement other = found.get();

    if (!other.failure().isEmpty()) {
      throw failureOf(other);
    }
    boolean ready =
        other.phase() != Replacement.Phase.WAITING
            || (own.phase() == Replacement.Phase.WAITING && hasItsData(other));
    return ready ? Optional.empty() : Optional.of(notReady(other));
  }

  private boolean isEarlierAttempt(Replacement other) {
    return !other.failure().isEmpty() && other.requestedMillis() < own.requestedMillis();
  }

  private boolean hasItsData(Replacement other) {
    return cluster
        .volume(other.incoming())
        .filter(it -> RestoreChanges.unfinished(it.value()).isEmpty())
        .isPresent();
  }

  private static RefusedException refusal(String format, Object... arguments) {
    return new RefusedException(RefusedException.Kind.WRONG_STATE, format, arguments);
  }
}
