package io.ashlar.node.attach;

import io.ashlar.control.v1.MultiAttachment;
import io.ashlar.control.v1.VolumeView;
import io.ashlar.model.NodeId;

/** A volume's record from one node's point of view. */
final class LocalView {
  private LocalView() {}

  /**
   * For a multi-attached volume, replaces attachment, generation and access with the node's own, so
   * that they mean the same as for any other volume.
   */
  static VolumeView of(VolumeView view, NodeId node) {
    if (view.getMembership().getMultiAttachmentsCount() == 0) {
      return view;
    }
    VolumeView.Builder local = view.toBuilder();
    local.getMembershipBuilder().clearAttachment();
    for (MultiAttachment each : view.getMembership().getMultiAttachmentsList()) {
      if (each.getNodeId().equals(node.value()) && !each.getLeaving()) {
        local
            .setReadOnly(each.getReadOnly())
            .getMembershipBuilder()
            .setGeneration(each.getGeneration())
            .getAttachmentBuilder()
            .setNodeId(each.getNodeId())
            .setBootId(each.getBootId());
      }
    }
    return local.build();
  }
}
