package io.ashlar.controller.protection;

import io.ashlar.control.v1.JobStatus;
import io.ashlar.controller.cluster.history.ClaimHistory;
import io.ashlar.controller.protection.mirror.Mirrors;
import io.ashlar.controller.protection.restore.NamespacePlanner;
import io.ashlar.controller.protection.restore.RestoreToClaim;
import io.ashlar.controller.protection.standby.Promotions;
import io.ashlar.controller.state.BackupRecord;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.volume.VolumeRequest;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Predicate;

/** Requests about restores and standby volumes. The leader does the work. */
public record Restores(BackupContext context) {
  /** How a standby becomes an ordinary volume. */
  public enum Promotion {
    /** After it has applied the target's newest backup. */
    LATEST,
    /** With the last backup that it applied completely. */
    NOW,
    /** As it is, after its metadata was recovered. */
    FORCE,
    /** With the rest of its group, and only if its source is demoted: nothing is lost. */
    SWITCHOVER
  }

  /** With the backup's parameters as defaults. Repeating it retries a failed restore at once. */
  public VolumeRecord create(
      VolumeRequest request, BackupRecord backup, boolean standby, String keySecret) {
    return context
        .wiring()
        .restoreVolumes()
        .createWithSettings(request, backup, standby, keySecret);
  }

  /**
   * Stops all writes to detached volumes, and makes their final backups at one instant.
   *
   * @param target empty for the only one that has backups of them
   */
  public List<VolumeRecord> demote(List<VolumeRecord> volumes, String target, String keySecret) {
    return context.wiring().switchovers().demote(volumes, target, keySecret);
  }

  public VolumeRecord cancelDemotion(VolumeRecord volume) {
    return context.wiring().switchovers().cancel(volume);
  }

  public VolumeRecord promote(VolumeRecord volume, Promotion how) {
    Promotions promotions = context.wiring().promotions();
    return switch (how) {
      case LATEST -> promotions.latest(volume);
      case NOW -> promotions.now(volume);
      case FORCE -> promotions.force(volume);
      case SWITCHOVER -> promotions.switchover(volume);
    };
  }

  /** Asks the node that runs the restore. */
  public JobStatus progress(VolumeRecord volume) {
    return context.wiring().restoreVolumes().progress(volume);
  }

  /** Standbys that advance and are promoted together. */
  public Mirrors mirrors() {
    return context.wiring().mirrors();
  }

  /** Restores that also create a claim. */
  public RestoreToClaim toClaim() {
    return context.wiring().restoreToClaim();
  }

  /**
   * @param bound whether a volume's recorded claim still exists
   * @param visible narrows a history to what the caller may see, apart from the claim's volume
   */
  public NamespacePlanner planner(
      Predicate<VolumeRecord> bound,
      BiFunction<ClaimHistory, Optional<String>, ClaimHistory> visible) {
    return context.wiring().namespacePlanner(bound, visible);
  }
}
