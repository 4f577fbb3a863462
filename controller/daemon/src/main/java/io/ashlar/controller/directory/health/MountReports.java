package io.ashlar.controller.directory.health;

import com.google.common.base.Ascii;
import io.ashlar.control.v1.VolumeProblem;
import io.ashlar.control.v1.VolumeProblem.Kind;
import io.ashlar.controller.state.FileSystemRepair;
import io.ashlar.controller.state.Share;
import io.ashlar.controller.state.VolumeHistory;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.model.NodeId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;

/** Why volumes do not mount or grow, by each node's latest heartbeat. Thread-safe. */
public final class MountReports {

  private static final Set<Kind> KINDS =
      Set.of(
          Kind.FILE_SYSTEM_CORRUPT,
          Kind.KEY_REFUSED,
          Kind.WRONG_CONTENT,
          Kind.MOUNT_REFUSED,
          Kind.MOUNT_FAILED,
          Kind.EXPANSION_FAILED,
          Kind.UNMOUNT_FAILED);

  /** A node's error for a volume. */
  public record Report(NodeId node, Kind kind, String detail, long failedMillis) {}

  private final Map<NodeId, Map<String, List<Report>>> byNode = new ConcurrentSkipListMap<>();

  /** Replaces what the node has reported before. */
  public void report(NodeId node, List<VolumeProblem> problems) {
    Map<String, List<Report>> reports = new HashMap<>();
    for (VolumeProblem problem : problems) {
      if (KINDS.contains(problem.getKind())) {
        reports
            .computeIfAbsent(problem.getVolumeId(), _ -> new ArrayList<>())
            .add(
                new Report(
                    node,
                    problem.getKind(),
                    Ascii.truncate(problem.getDetail(), 512, "..."),
                    problem.getFailedMillis()));
      }
    }
    if (reports.isEmpty()) {
      byNode.remove(node);
    } else {
      byNode.put(node, reports);
    }
  }

  /** Those that still apply. */
  public List<Report> of(VolumeRecord volume) {
    return byNode.values().stream()
        .flatMap(reports -> reports.getOrDefault(volume.id().value(), List.of()).stream())
        .filter(report -> applies(report, volume))
        .toList();
  }

  /** A corruption outlasts the attachment, until the content changes or another node tries. */
  private static boolean applies(Report report, VolumeRecord volume) {
    boolean used = volume.usedBy(report.node) || Share.of(volume).client(report.node).isPresent();
    if (report.kind != Kind.FILE_SYSTEM_CORRUPT) {
      return used;
    }
    Optional<FileSystemRepair> repair = volume.repair();
    if (repair.isPresent()
        && repair.get().succeeded()
        && repair.get().requestedMillis() > report.failedMillis) {
      return false;
    }
    return (used || !volume.membership().inUse() || FileSystemRepair.holds(volume))
        && VolumeHistory.of(volume).reversions().stream()
            .allMatch(it -> it.atMillis() < report.failedMillis);
  }
}
