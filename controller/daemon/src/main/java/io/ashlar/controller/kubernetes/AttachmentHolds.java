package io.ashlar.controller.kubernetes;

import io.ashlar.controller.platform.ClaimObjects;
import io.ashlar.controller.state.Publication;
import io.ashlar.controller.state.RollbackJob;
import io.ashlar.controller.state.Share;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.model.NodeId;
import io.ashlar.model.VolumeId;
import io.fabric8.kubernetes.api.model.storage.VolumeAttachment;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Holds a volume on the nodes where it is attached, by setting {@code status.attached} of their
 * VolumeAttachments to false. The kubelet reads that before every mount, also of a volume that is
 * still staged. The attacher then repeats ControllerPublishVolume until the controller allows it
 * again.
 */
record AttachmentHolds(KubernetesClient client) {
  /** With the volume's id, on the attachments that have been held. */
  private static final String LABEL = "ashlar.io/hold";

  static final PatchContext MERGE = PatchContext.of(PatchType.JSON_MERGE);

  ClaimObjects.Held hold(VolumeRecord volume, String namespace, String claim) {
    List<NodeId> held = new ArrayList<>();
    Set<String> justHeld = new HashSet<>();
    for (NodeId node : publishedOn(volume)) {
      Resource<VolumeAttachment> resource =
          named(KubernetesWorkloads.attachmentName(volume.id(), node));
      VolumeAttachment attachment = resource.get();
      if (attachment != null) {
        held.add(node);
        if (isAttached(attachment)) {
          resource.patch(
              MERGE, "{\"metadata\":{\"labels\":{\"%s\":\"%s\"}}}".formatted(LABEL, volume.id()));
          setAttached(attachment, false);
          justHeld.add(node.value());
        }
      }
    }
    // A pod's status lags behind its mounts, so every pod that precedes the hold counts.
    ClaimPods users =
        ClaimPods.read(client, namespace, claim)
            .where(it ->
                ClaimPods.hasStarted(it)
                    || it.isMarkedForDeletion()
                    || justHeld.contains(it.getSpec().getNodeName()));
    users.delete(client);
    return new ClaimObjects.Held(users.names(), held);
  }

  /**
   * The attach/detach controller forgets an attachment that it finds unattached. Without a pod it
   * would never delete that one, and the attacher would attach it for good.
   *
   * @param podNodes the nodes with a pod of the claim
   */
  Optional<String> release(VolumeRecord volume, Supplier<Set<String>> podNodes) {
    List<VolumeAttachment> held =
        client
            .storage()
            .v1()
            .volumeAttachments()
            .withLabel(LABEL, volume.id().value())
            .list()
            .getItems()
            .stream()
            .filter(it -> !isAttached(it) && !it.isMarkedForDeletion())
            .toList();
    Set<String> wanted = held.isEmpty() ? Set.of() : podNodes.get();
    Optional<String> waiting = Optional.empty();
    for (VolumeAttachment attachment : held) {
      String node = attachment.getSpec().getNodeName();
      if (wanted.contains(node)) {
        if (publishedOn(volume).contains(new NodeId(node))) {
          setAttached(attachment, true);
        }
      } else if (isReportedAttached(volume.id(), node)) {
        waiting = Optional.of("Kubernetes has not detached the volume from node " + node);
      } else {
        named(attachment.getMetadata().getName()).delete();
      }
    }
    return waiting;
  }

  private boolean isReportedAttached(VolumeId volume, String node) {
    return Stream.ofNullable(client.nodes().withName(node).get())
        .flatMap(it -> it.getStatus().getVolumesAttached().stream())
        .anyMatch(it -> it.getName().equals(KubernetesWorkloads.VOLUME_PREFIX + volume));
  }

  private static List<NodeId> publishedOn(VolumeRecord volume) {
    if (volume.shared()) {
      return Share.of(volume).clients().stream().map(Publication::node).toList();
    }
    return RollbackJob.holds(volume) ? List.of() : volume.membership().attachedNodes();
  }

  private static boolean isAttached(VolumeAttachment attachment) {
    return attachment.getStatus() != null
        && Boolean.TRUE.equals(attachment.getStatus().getAttached());
  }

  private void setAttached(VolumeAttachment attachment, boolean attached) {
    client
        .storage()
        .v1()
        .volumeAttachments()
        .resource(attachment)
        .subresource("status")
        .patch(MERGE, "{\"status\":{\"attached\":%s,\"attachError\":null}}".formatted(attached));
  }

  private Resource<VolumeAttachment> named(String name) {
    return client.storage().v1().volumeAttachments().withName(name);
  }
}
