package io.ashlar.sanity.soak;

import io.ashlar.sanity.soak.FaultTimeline.Effect;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Finds the errors, crashes and events in a daemon's log that no fault explains. */
public record LogAudit(FaultTimeline faults) {
  private static final Pattern ENTRY = Pattern.compile("(\\d{4}-\\S+) (\\S+) (WARN|ERROR) .*");
  private static final Pattern EVENT = Pattern.compile(" event=(\\w+)");
  private static final Pattern EXIT = Pattern.compile("launch: \\S+ ended with (\\d+) .*");
  private static final Pattern BUG =
      Pattern.compile(
          "Exception in"
              + " thread|java\\.lang\\.(\\w+Error|NullPointer|ClassCast|\\w*IndexOutOf)|ConcurrentModification");

  private static final Pattern CREATED_DEGRADED =
      Pattern.compile("is created degraded (volume=\\S+) .*unreliably linked");

  /** For how long after a fault the controller may still avoid a link. */
  private static final int LINK_DISTRUST_SECONDS = 90;

  /** No fault restores the metadata store. */
  private static final String STORE_RESTORED = "the store was restored from a backup";

  /** Returns the first line of each kind, with their number. */
  public List<String> unexplained(String machine, List<String> log) {
    long kills =
        faults.since(Instant.MIN).stream()
            .map(it -> it.get(machine))
            .filter(it -> it == Effect.KILL || it == Effect.DISK_FAILURE)
            .count();
    Map<String, List<String>> byKind = new TreeMap<>();
    Set<String> createdDegraded = new HashSet<>();
    for (String line : log) {
      createdDegradedAfterFault(line).ifPresent(createdDegraded::add);
      Matcher exit = EXIT.matcher(line);
      Matcher named = EVENT.matcher(line);
      String event = named.find() ? named.group(1) : "";
      boolean explained =
          exit.matches()
              ? exit.group(1).equals("137") && kills-- > 0
              : isExplained(machine, event, line)
                  || (event.matches("VolumeDegraded|VolumeResyncing")
                      && createdDegraded.stream().anyMatch(line::contains));
      if (!explained) {
        String kind = event.isEmpty() ? line.replaceAll("\\d+", "") : event;
        byKind.computeIfAbsent(kind, _ -> new ArrayList<>()).add(line);
      }
    }
    return byKind.values().stream()
        .map(it -> "%s logged %d of: %s".formatted(machine, it.size(), it.getFirst()))
        .toList();
  }

  /** For a run in which any event or exit can have a cause: the first sign of a bug. */
  public static Optional<String> bugs(String machine, List<String> log) {
    return log.stream().filter(BUG.asPredicate()).findFirst().map(it -> machine + " logged " + it);
  }

  /** Such a volume gets its last replica later, perhaps when no fault is in progress. */
  private Optional<String> createdDegradedAfterFault(String line) {
    Matcher entry = ENTRY.matcher(line);
    Matcher created = CREATED_DEGRADED.matcher(line);
    return entry.matches()
            && created.find()
            && IntStream.rangeClosed(0, LINK_DISTRUST_SECONDS)
                .anyMatch(ago -> !faults.at(timeOf(entry).minusSeconds(ago)).isEmpty())
        ? Optional.of(created.group(1))
        : Optional.empty();
  }

  private static Instant timeOf(Matcher entry) {
    return LocalDateTime.parse(entry.group(1) + "T" + entry.group(2))
        .atZone(ZoneId.systemDefault())
        .toInstant();
  }

  private boolean isExplained(String machine, String event, String line) {
    if (BUG.matcher(line).find() || line.contains(STORE_RESTORED)) {
      return false;
    }
    Matcher entry = ENTRY.matcher(line);
    if (!entry.matches()) {
      return true;
    }
    Instant time = timeOf(entry);
    Map<String, Effect> struck = faults.at(time);
    return switch (event) {
      case "Restored",
          "Rewound",
          "RewindPending",
          "RolledBack",
          "RollbackPending",
          "VolumeDestroyed",
          "VolumeRecovered" ->
          true;
      case "VolumeDegraded", "VolumeResyncing" ->
          !struck.isEmpty() || faults.mentionsRebuiltVolume(line);
      case "VolumeBlocked",
          "VolumeStalled",
          "VolumeUnverified",
          "BackupDelayed",
          "RewindFailed",
          "JobStalled",
          "RecoveryCatalogStale" ->
          !struck.isEmpty();
      case "disk_failed" -> struck.get(machine) == Effect.DISK_FAILURE;
      case "DiskFailing" -> struck.containsValue(Effect.DISK_FAILURE);
      // After a power loss, a linked clone is incomplete while its source resyncs.
      case "VolumeReplicaMissing" ->
          struck.containsValue(Effect.DISK_FAILURE)
              || (line.contains("its source's replica") && struck.containsValue(Effect.POWER_LOSS));
      // The node reports it for 75 seconds, once the volume is opened again.
      case "LogTailUnverified" ->
          faults.since(Instant.MIN).stream()
              .anyMatch(it ->
                  it.containsValue(Effect.POWER_LOSS) || it.containsValue(Effect.DISK_FAILURE));
      case "LinkSlow" -> !struck.isEmpty() || faults.wasOverloaded(time);
      case "DiskSlow" -> struck.containsValue(Effect.STOP) || faults.wasOverloaded(time);
      case "DiskStalled", "StateDirectoryUnhealthy", "BackupTargetUnhealthy" ->
          struck.containsValue(Effect.STOP);
      // True until the disk is mended, if it has the last in-sync replica.
      case "VolumeDataLost" ->
          line.contains("no in-sync replica is left")
              && struck.containsValue(Effect.DISK_FAILURE)
              && FaultTimeline.mayLoseLastReplica(struck);
      // A volume that is taken from a struck node leaves its mount there.
      case "VolumeDeadMount" -> !struck.isEmpty();
      case "map_damaged", "out_of_space" -> false;
      // The controller's events are capitalized, and each needs a rule above.
      default -> entry.group(3).equals("WARN") && !event.matches("[A-Z].*");
    };
  }
}
