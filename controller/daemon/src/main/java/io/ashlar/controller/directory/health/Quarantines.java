package io.ashlar.controller.directory.health;

import io.ashlar.control.v1.Disk;
import io.ashlar.control.v1.QuarantineReport;
import io.ashlar.env.Clock;
import io.ashlar.model.DiskClass;
import io.ashlar.model.NodeId;
import io.ashlar.quarantine.CrashHistory;
import io.ashlar.quarantine.CrashHistory.Crash;
import io.ashlar.quarantine.Culprit;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;

/** The parts that each node's daemon runs without, by its latest heartbeat. Thread-safe. */
public final class Quarantines {
  private static final int ID_CHARS_MAX = 128;

  private record Reported(CrashHistory crashes, long sinceNanos) {}

  private final Clock clock;
  private final Map<NodeId, Reported> byNode = new ConcurrentSkipListMap<>();

  Quarantines(Clock clock) {
    this.clock = clock;
  }

  /** Replaces what the node reported before. Kinds of a newer release are ignored. */
  public void report(NodeId node, List<QuarantineReport> reports) {
    List<Crash> crashes = new ArrayList<>();
    for (QuarantineReport report :
        reports.subList(0, Math.min(reports.size(), CrashHistory.CRASHES_MAX))) {
      for (Culprit.Kind kind : Culprit.Kind.values()) {
        if (kind.name().equals(report.getKind())
            && report.getId().matches("[!-~]{1," + ID_CHARS_MAX + "}")) {
          crashes.add(new Crash(new Culprit(kind, report.getId()), true, 0, report.getReason()));
        }
      }
    }
    if (crashes.isEmpty()) {
      byNode.remove(node);
      return;
    }
    byNode.compute(
        node,
        (_, old) ->
            new Reported(new CrashHistory(crashes), old == null ? clock.nanos() : old.sinceNanos));
  }

  public List<Crash> on(NodeId node) {
    Reported reported = byNode.get(node);
    return reported == null ? List.of() : reported.crashes.crashes();
  }

  /** Whether the node runs without a disk of this class. From 0.8.0 on it then opens none. */
  public boolean hasPool(NodeId node, String diskClass) {
    return on(node).stream().anyMatch(it -> it.culprit().isDiskOf(diskClass));
  }

  /** Whether that is why this disk is left out. */
  public boolean explains(NodeId node, Disk disk) {
    return disk.getState() == Disk.State.LEFT_OUT
        && !disk.getDiskId().isEmpty()
        && hasPool(node, DiskClass.orDefault(disk.getPool()));
  }

  /** Also of nodes that are down. */
  public SortedMap<NodeId, List<Crash>> all() {
    SortedMap<NodeId, List<Crash>> all = new TreeMap<>();
    byNode.forEach((node, reported) -> all.put(node, reported.crashes.crashes()));
    return all;
  }

  /** Also those that are down. */
  public List<NodeId> nodesWithout(Culprit part) {
    if (byNode.isEmpty()) {
      return List.of();
    }
    return byNode.entrySet().stream()
        .filter(entry -> entry.getValue().crashes.isQuarantined(part))
        .map(Map.Entry::getKey)
        .toList();
  }

  /** For how long this controller has known of any quarantine on the node; zero without one. */
  public Duration age(NodeId node) {
    Reported reported = byNode.get(node);
    return Duration.ofNanos(reported == null ? 0 : clock.nanos() - reported.sinceNanos);
  }
}
