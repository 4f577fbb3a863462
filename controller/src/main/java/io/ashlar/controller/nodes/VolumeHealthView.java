package io.ashlar.controller.nodes;

import io.ashlar.controller.state.HealthReport;
import io.ashlar.controller.state.VolumeFault;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.model.Member;
import io.ashlar.model.NodeId;
import java.util.List;
import java.util.stream.Stream;

/** Judges volumes by what this controller knows of their nodes now. Does not block. */
public record VolumeHealthView(NodeDirectory nodes) {
  public HealthReport of(VolumeRecord record) {
    HealthReport report =
        HealthReport.of(record, nodes::isReachable, nodes.faults().of(record, nodes::isReachable));
    if (report.available() > 0
        || !record.exists()
        || !inSyncNodes(record).allMatch(nodes::isDeleted)) {
      return report;
    }
    String detail =
        "every node with an in-sync replica was deleted: bring one back with its disks, or use"
            + " 'ashlar volume promote'";
    return HealthReport.of(
        record, nodes::isReachable, List.of(new VolumeFault(VolumeFault.Kind.DATA_LOST, detail)));
  }

  /** Whether a live node other than this one has an in-sync replica. */
  public boolean survives(VolumeRecord record, NodeId lost) {
    return inSyncNodes(record).anyMatch(node -> !node.equals(lost) && nodes.isHeard(node));
  }

  private static Stream<NodeId> inSyncNodes(VolumeRecord record) {
    return record.membership().members().stream().filter(Member::inSync).map(Member::node);
  }
}
