package io.ashlar.controller.internal.status;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Whether the cluster is prepared for accidents, by the list in docs/production.md. These are no
 * findings, because a test cluster may rightly fail them all. Pure.
 */
public record Checklist(List<Item> items) {
  private static final Duration RECENT = Duration.ofDays(2);

  /** status.yaml describes the fields. */
  public record Item(
      String name, String result, String message, String remedy, List<Finding.Subject> volumes) {}

  /**
   * @param backupAge of its newest undamaged backup
   * @param proven an undamaged backup has passed a drill
   * @param replicas in total
   * @param zones how many have a replica
   */
  record Volume(
      Finding.Subject subject,
      Optional<Duration> backupAge,
      boolean proven,
      boolean trash,
      int replicas,
      long zones) {}

  /**
   * @param zones how many have a storage node
   */
  static Checklist of(List<Volume> volumes, long zones, List<Finding> findings) {
    Rules rules = new Rules(volumes, findings);
    return new Checklist(
        List.of(
            rules
                .lacking(
                    "backups",
                    it -> it.backupAge.filter(age -> age.compareTo(RECENT) <= 0).isEmpty(),
                    "without a backup from the last 48 hours",
                    "Add a target, and give 'ashlar schedule set' its --target.")
                .orElse(passed("backups", "Every volume has a backup from the last 48 hours.")),
            rules
                .reported("drills", FindingCode.DRILL_FAILED, FindingCode.DRILL_OVERDUE)
                .or(
                    () ->
                        rules.lacking(
                            "drills",
                            it -> !it.proven,
                            "without a backup that has passed a drill",
                            "Run 'ashlar schedule update NAME --drill mount' on their backup"
                                + " schedule."))
                .orElse(passed("drills", "Every volume has a backup that has passed a drill.")),
            rules
                .lacking(
                    "trash",
                    it -> !it.trash,
                    "that a deletion would destroy at once",
                    "Set the chart value trash.keepDeleted, or their parameter keep-deleted, to a"
                        + " time such as 24h.")
                .orElse(passed("trash", "Every volume would go to the trash.")),
            rules
                .reported("key", FindingCode.CLUSTER_KEY_NOT_SAVED)
                .orElse(passed("key", "No data depends on a generated key without a saved copy.")),
            rules
                .lacking(
                    "replicas",
                    it -> it.replicas < 2,
                    "with a single replica",
                    "Run 'ashlar volume replicate --all'.")
                .orElse(passed("replicas", "Every volume is set to two or more replicas.")),
            rules
                .reported(
                    "rebuild",
                    FindingCode.NO_SPACE_TO_REBUILD,
                    FindingCode.NO_SPARE_NODE,
                    FindingCode.REBUILD_NEEDS_SPACE,
                    FindingCode.REBUILD_NEEDS_NODE,
                    FindingCode.NO_STORAGE_NODES,
                    FindingCode.CONTROLLER_STARTING)
                .orElse(
                    passed(
                        "rebuild",
                        "Replicated volumes could be rebuilt after the loss of a node.")),
            zones < 2
                ? new Item(
                    "zones",
                    "skipped",
                    "The storage nodes are not in several zones.",
                    "",
                    List.of())
                : rules
                    .lacking(
                        "zones",
                        it -> it.replicas > 1 && it.zones < 2,
                        "with all replicas in one zone",
                        "Check their placement parameters, and the free space in the other zones.")
                    .orElse(passed("zones", "Every replicated volume is in several zones.")),
            // A node that does not respond has not reported its front-end.
            rules
                .reported(
                    "front-ends",
                    FindingCode.FRONT_END_LIMITED,
                    FindingCode.NODE_UNREACHABLE,
                    FindingCode.CONTROLLER_STARTING)
                .orElse(passed("front-ends", "No node reports a limited front-end."))));
  }

  private static Item passed(String name, String message) {
    return new Item(name, "passed", message, "", List.of());
  }

  /** The two ways in which a check fails. */
  private record Rules(List<Volume> volumes, List<Finding> findings) {
    Optional<Item> lacking(String name, Predicate<Volume> fails, String which, String remedy) {
      List<Finding.Subject> failed =
          volumes.stream()
              .filter(fails)
              .map(Volume::subject)
              .sorted(Comparator.comparing(Finding.Subject::name))
              .toList();
      return failed.isEmpty()
          ? Optional.empty()
          : Optional.of(
              new Item(
                  name,
                  "failed",
                  "Volumes %s: %d.".formatted(which, failed.size()),
                  remedy,
                  failed));
    }

    Optional<Item> reported(String name, FindingCode... codes) {
      return findings.stream()
          .filter(it -> List.of(codes).contains(it.kind()))
          .findFirst()
          .map(it -> new Item(name, "failed", it.message(), it.remedy(), it.volumes()));
    }
  }
}
