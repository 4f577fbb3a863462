package io.ashlar.controller.protection.restore;

import io.ashlar.controller.cluster.history.RestorePoint;
import io.ashlar.labels.ClaimMetadata;
import io.ashlar.model.LabelSelector;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** What brings each claim of a namespace back. restore-plans.yaml says what the fields mean. */
public record NamespacePlan(List<Step> steps, List<String> warnings) {

  /**
   * @param cluster whose data is wanted after a fork, or empty
   */
  public record Request(
      String namespace,
      String target,
      LabelSelector selector,
      Set<String> excluded,
      String cluster,
      boolean backupsOnly) {}

  public enum Action {
    BACKUP,
    TRASH,
    REPLACE,
    KEEP,
    BLOCKED
  }

  /**
   * @param point present for BACKUP, TRASH and REPLACE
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
  }
}
