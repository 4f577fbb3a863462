package io.ashlar.controller.directory.health;

import io.ashlar.controller.metadata.Records;
import io.ashlar.controller.metadata.Records.Versioned;
import io.ashlar.controller.state.Comparison;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.model.Member;
import io.ashlar.model.NodeId;
import java.util.List;

/** Records that replicas are to be compared with their peers. Any controller may. Blocks. */
public final class ComparisonRequests {
  private ComparisonRequests() {}

  /**
   * Has each replica on the node compared as soon as it is in sync, as after a start at which its
   * disks may have gone back in time. Idempotent.
   */
  public static void onNode(Records<VolumeRecord> volumes, NodeId node) {
    for (Versioned<VolumeRecord> volume : volumes.cached().withTerm(node.value())) {
      var _ = volumes.update(volume.key(), record -> onNode(record, node));
    }
  }

  private static VolumeRecord onNode(VolumeRecord record, NodeId node) {
    List<Member> members = record.membership().members();
    if (record.comparison().isEmpty() || members.size() < 2) {
      return record;
    }
    List<Long> replicas =
        members.stream().filter(it -> it.node().equals(node)).map(Member::replica).toList();
    return record.withComparison(Comparison.of(record).withUnverified(replicas));
  }
}
