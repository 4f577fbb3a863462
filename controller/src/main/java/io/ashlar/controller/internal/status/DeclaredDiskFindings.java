package io.ashlar.controller.internal.status;

import io.ashlar.control.v1.NodeDiskReport;
import io.ashlar.controller.internal.status.Finding.Severity;
import io.ashlar.controller.nodes.NodeDirectory;
import io.ashlar.controller.nodes.NodeStatus;
import io.ashlar.controller.orchestrator.Machine;
import io.ashlar.model.NodeId;
import java.util.List;

/** Entries of a Node's disk annotation that its daemon could not apply. */
final class DeclaredDiskFindings {
  private DeclaredDiskFindings() {}

  static List<Finding> of(NodeDirectory nodes) {
    return nodes.all().stream()
        .filter(NodeStatus::reachable)
        .flatMap(
            node ->
                nodes.disks().lastReport(node.id()).stream()
                    .map(NodeDiskReport::getDeclarationProblem)
                    .filter(it -> !it.isEmpty())
                    .map(it -> notAdded(node.id(), it)))
        .toList();
  }

  private static Finding notAdded(NodeId node, String problem) {
    return new Finding(
        Severity.WARNING,
        FindingCode.DECLARED_DISK_NOT_ADDED,
        "Node %s has not added all disks of its annotation %s: %s."
            .formatted(node, Machine.DISKS, problem),
        "Correct the annotation, or attach the device. The node tries again every 30 seconds.",
        "ashlar disk list --node " + node);
  }
}
