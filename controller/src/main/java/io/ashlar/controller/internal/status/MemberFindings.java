package io.ashlar.controller.internal.status;

import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.state.internal.MemberGroup;
import io.ashlar.model.Member;
import io.ashlar.model.NodeId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** Members of one application whose only replicas are on the same node. Pure. */
final class MemberFindings {
  private record Site(String group, NodeId node) {}

  private MemberFindings() {}

  static List<Finding> of(List<VolumeRecord> records, Function<VolumeRecord, String> name) {
    Map<Site, List<Finding.Subject>> members = new LinkedHashMap<>();
    for (VolumeRecord volume : records) {
      Optional<String> group = MemberGroup.of(volume);
      List<NodeId> nodes =
          volume.replicas().stream().filter(Member::inSync).map(Member::node).distinct().toList();
      if (group.isPresent() && nodes.size() == 1) {
        members
            .computeIfAbsent(new Site(group.get(), nodes.getFirst()), _ -> new ArrayList<>())
            .add(new Finding.Subject(volume.id().value(), name.apply(volume)));
      }
    }
    return members.entrySet().stream()
        .filter(site -> site.getValue().size() > 1)
        .map(site -> finding(site.getKey().node(), site.getValue()))
        .toList();
  }

  private static Finding finding(NodeId node, List<Finding.Subject> members) {
    return new Finding(
        Finding.Severity.WARNING,
        FindingCode.MEMBERS_SHARE_NODE,
        "Node %s holds the only data of %d members of one application, so its loss can end their quorum."
            .formatted(node, members.size()),
        "Unless rebalancing is off, they part once a node without a member is eligible and has"
            + " space. If there is none, add one. If they are not members of one application,"
            + " label their claims ashlar.io/member-group=none.",
        "ashlar node list",
        members,
        members.size());
  }
}
