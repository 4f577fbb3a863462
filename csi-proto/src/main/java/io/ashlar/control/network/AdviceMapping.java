package io.ashlar.control.network;

import io.ashlar.control.v1.CoordinatorAdvice;
import io.ashlar.control.v1.VolumeView;
import io.ashlar.model.NodeId;
import io.ashlar.model.PeerAdvice;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** The controller's advice to a coordinator, as a message and back. */
public final class AdviceMapping {
  private AdviceMapping() {}

  public static CoordinatorAdvice message(PeerAdvice advice) {
    return CoordinatorAdvice.newBuilder()
        .addAllFaulty(names(advice.faulty()))
        .addAllUnreliable(names(advice.unreliable()))
        .setOperationWaits(advice.operationWaits())
        .build();
  }

  /** Empty if the controller has no advice. */
  public static Optional<PeerAdvice> advice(VolumeView view) {
    return Optional.of(view)
        .filter(VolumeView::hasAdvice)
        .map(VolumeView::getAdvice)
        .map(it ->
            new PeerAdvice(
                nodes(it.getFaultyList()), nodes(it.getUnreliableList()), it.getOperationWaits()));
  }

  private static List<String> names(Set<NodeId> nodes) {
    return nodes.stream().map(NodeId::value).sorted().toList();
  }

  private static Set<NodeId> nodes(List<String> names) {
    return names.stream().map(NodeId::new).collect(Collectors.toSet());
  }
}
