package io.ashlar.controller.protection.restore;

import com.google.common.base.Splitter;
import io.ashlar.controller.cluster.history.RestorePoint;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.labels.ClaimMetadata;
import io.ashlar.model.LabelSelector;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/**
 * What brings each claim of a namespace back. restore-plans.yaml says what the fields mean.
 *
 * @param rewinds the steps with that action, by the rewind that carries them out
 */
public record NamespacePlan(List<Step> steps, List<String> warnings, List<List<Step>> rewinds) {

  /**
   * @param only the names of the wanted claims; empty for all
   * @param cluster whose data is wanted after a fork, or empty
   * @param pointName of the wanted snapshot or backup, or empty
   * @param into another namespace, or empty
   */
  public record Request(
      String namespace,
      String target,
      LabelSelector selector,
      Set<String> only,
      Set<String> excluded,
      String cluster,
      boolean backupsOnly,
      Optional<Instant> time,
      String pointName,
      String into) {

    public boolean isInPlace() {
      return into.isEmpty();
    }

    public String destination() {
      return isInPlace() ? namespace : into;
    }

    /** Whether the names that the user gave select this claim. */
    boolean includes(String claim) {
      return !excluded.contains(claim) && (only.isEmpty() || only.contains(claim));
    }

    /** Otherwise only what is missing, or came back empty, gets its newest data. */
    boolean choosesPoints() {
      return time.isPresent() || !pointName.isEmpty() || !isInPlace();
    }
  }

  public enum Action {
    BACKUP,
    TRASH,
    COPY,
    REPLACE,
    REWIND,
    KEEP,
    BLOCKED;

    /** The one that makes a new claim from this point. */
    static Action creating(RestorePoint point) {
      return switch (point.kind()) {
        case BACKUP -> BACKUP;
        case SNAPSHOT -> COPY;
        case TRASH, VOLUME -> TRASH;
      };
    }
  }

  /**
   * @param point present unless the action is KEEP or BLOCKED
   */
  public record Step(
      String claim,
      Action action,
      Optional<RestorePoint> point,
      Optional<ClaimMetadata> metadata,
      String message) {

    public static Step blocked(String claim, String why) {
      return new Step(claim, Action.BLOCKED, Optional.empty(), Optional.empty(), why);
    }

    /** The volumes that hold the points of these steps. */
    public static List<String> volumesOf(List<Step> steps) {
      return steps.stream().map(it -> it.point.orElseThrow().volume()).toList();
    }

    /** Whether it restarts the claim's pods, and sets the present data aside. */
    public boolean displacesData() {
      return action == Action.REPLACE || action == Action.REWIND;
    }
  }

  public void requireDecided() {
    for (Step step : steps) {
      if (step.action() == Action.BLOCKED) {
        throw new RefusedException(
            RefusedException.Kind.WRONG_STATE,
            "claim %s needs a decision: %s",
            step.claim(),
            step.message());
      }
    }
  }

  /** Identifies the changes that a user confirms. */
  public String fingerprint() {
    return String.join(" ", changes());
  }

  /** Refuses a change that the confirmed plan lacked. That plan may have been begun already. */
  public void requireConfirmed(String fingerprint) {
    if (!Set.copyOf(Splitter.on(' ').splitToList(fingerprint)).containsAll(changes())) {
      throw new RefusedException(
          RefusedException.Kind.CONFLICT,
          "the claims or their restore points have changed since the plan: plan it again");
    }
  }

  private List<String> changes() {
    List<String> changes = new ArrayList<>();
    for (Step step : steps) {
      String action = step.action().name().toLowerCase(Locale.ROOT);
      step.point().ifPresent(it -> changes.add(step.claim() + ":" + action + ":" + it.id()));
    }
    return changes;
  }

  /** Only the steps of these claims. */
  public NamespacePlan of(Set<String> claims) {
    return new NamespacePlan(
        steps.stream().filter(it -> claims.contains(it.claim())).toList(),
        warnings,
        rewinds.stream().filter(it -> claims.contains(it.getFirst().claim())).toList());
  }
}
