package io.ashlar.controller.status;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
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
   * @param exempt it needs no backup
   * @param backupAge of its newest undamaged backup in an available target
   * @param unavailableTargets those that hold its other undamaged backups
   * @param lacksKey others of its backups need a key of which no copy is known
   * @param proven an undamaged backup has passed a drill
   * @param replicas in total
   * @param raisable it has two replicas, and could have a third
   * @param zones how many have a replica
   */
  record Volume(
      Finding.Subject subject,
      boolean exempt,
      Optional<Duration> backupAge,
      Set<String> unavailableTargets,
      boolean lacksKey,
      boolean proven,
      boolean trash,
      int replicas,
      boolean raisable,
      long zones) {}

  /**
   * @param zones how many have a storage node
   * @param schedules whether each backup schedule is suspended, by its name
   */
  static Checklist of(
      List<Volume> volumes,
      long zones,
      List<Finding> findings,
      SortedMap<String, Boolean> schedules) {
    Rules rules = new Rules(volumes, findings);
    return new Checklist(
        List.of(
            rules.ofBackups(
                "backups",
                it -> it.backupAge.filter(age -> age.compareTo(RECENT) <= 0).isEmpty(),
                "a backup from the last 48 hours",
                backupRemedy(schedules)),
            rules
                .reported("drills", FindingCode.DRILL_FAILED, FindingCode.DRILL_OVERDUE)
                .orElse(
                    rules.ofBackups(
                        "drills",
                        it -> !it.proven,
                        "a backup that has passed a drill",
                        "Run 'ashlar schedule update NAME --drill mount' on their backup"
                            + " schedule.")),
            rules
                .lacking(
                    "trash",
                    it -> !it.trash,
                    "that a deletion would destroy at once",
                    "Remove the 0 from the chart value trash.keepDeleted, or set their parameter"
                        + " keep-deleted to a time such as 24h.")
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
                .or(() ->
                    rules.lacking(
                        "replicas",
                        Volume::raisable,
                        "that can acknowledge a write on one node, although a third copy would"
                            + " fit",
                        "Run 'ashlar volume replicate --all --replicas auto'. If their"
                            + " StorageClass sets ashlar.io/replicas, delete it and create it"
                            + " again without that parameter; its volumes are unaffected."))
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
                    .orElse(spread(volumes)),
            // A node that does not respond has not reported its front-end.
            rules
                .reported(
                    "front-ends",
                    FindingCode.FRONT_END_UNUSABLE,
                    FindingCode.FRONT_END_LIMITED,
                    FindingCode.NODE_UNREACHABLE,
                    FindingCode.CONTROLLER_STARTING)
                .orElse(passed("front-ends", "No node reports a limited front-end."))));
  }

  private static Item spread(List<Volume> volumes) {
    boolean uneven = volumes.stream().anyMatch(it -> it.replicas > 2 && it.zones == 2);
    return passed(
        "zones",
        "Every replicated volume is in several zones."
            + (uneven
                ? " Some have most of their replicas in one of two zones, whose loss stops their"
                    + " writes until a rebuild."
                : ""));
  }

  private static String backupRemedy(SortedMap<String, Boolean> schedules) {
    String exempt = " Give a volume that needs none the parameter backup-exempt=true.";
    if (schedules.isEmpty()) {
      return "Add a target, and give 'ashlar schedule set' its --target." + exempt;
    }
    for (Map.Entry<String, Boolean> schedule : schedules.entrySet()) {
      if (schedule.getValue()) {
        return "A backup schedule is suspended: run 'ashlar schedule resume %s'.%s"
            .formatted(schedule.getKey(), exempt);
      }
    }
    return "Check in 'ashlar schedule list' that a backup schedule selects them and runs." + exempt;
  }

  private static Item passed(String name, String message) {
    return new Item(name, "passed", message, "", List.of());
  }

  /** The two ways in which a check fails. */
  private record Rules(List<Volume> volumes, List<Finding> findings) {
    /**
     * @param wanted what each volume should have
     */
    Item ofBackups(String name, Predicate<Volume> lacks, String wanted, String remedy) {
      Predicate<Volume> fails = lacks.and(it -> !it.exempt);
      if (volumes.stream().anyMatch(fails.and(Volume::lacksKey))) {
        return lacking(
                name,
                fails,
                "without %s, not counting those that need an unsaved key".formatted(wanted),
                "Run 'ashlar cluster recovery-kit ashlar-kit.yaml', store the file elsewhere, and"
                    + " check it with --check.")
            .orElseThrow();
      }
      Set<String> targets = new TreeSet<>();
      volumes.stream().filter(fails).forEach(it -> targets.addAll(it.unavailableTargets));
      Optional<Item> failed =
          targets.isEmpty()
              ? lacking(name, fails, "without " + wanted, remedy)
              : lacking(
                  name,
                  fails,
                  "without %s, not counting those in the unavailable target %s"
                      .formatted(wanted, String.join(" or ", targets)),
                  "Fix the cause that 'ashlar backup target list' gives.");
      long exempt = volumes.stream().filter(Volume::exempt).count();
      return failed.orElse(
          passed(
              name,
              "Every volume has %s%s."
                  .formatted(
                      wanted, exempt == 0 ? "" : ", except " + exempt + " with backup-exempt")));
    }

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
