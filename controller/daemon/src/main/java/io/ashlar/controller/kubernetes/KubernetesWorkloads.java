package io.ashlar.controller.kubernetes;

import static java.net.HttpURLConnection.HTTP_CONFLICT;
import static java.net.HttpURLConnection.HTTP_NOT_FOUND;

import io.ashlar.controller.platform.orchestrator.PendingPod;
import io.ashlar.controller.platform.orchestrator.Workload;
import io.ashlar.controller.platform.orchestrator.Workloads;
import io.ashlar.controller.state.Sha256;
import io.ashlar.model.NodeId;
import io.ashlar.model.VolumeId;
import io.fabric8.kubernetes.api.model.AttachedVolume;
import io.fabric8.kubernetes.api.model.DeleteOptionsBuilder;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.storage.VolumeAttachment;
import io.fabric8.kubernetes.api.model.storage.VolumeAttachmentSpec;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.PodResource;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** {@link Workloads} from Pods, VolumeAttachments and the status of Nodes. */
final class KubernetesWorkloads implements Workloads, AutoCloseable {
  /** Of our volumes in the status of a Node. */
  static final String VOLUME_PREFIX = "kubernetes.io/csi/" + Bindings.DRIVER + "^";

  private final KubernetesClient client;
  private final Bindings bindings;
  private final Projection<PendingPod> pending;
  private final Projection<Attachment> attachments;

  private record Attachment(NodeId node, String persistentVolume) {}

  KubernetesWorkloads(KubernetesClient client, Bindings bindings) {
    this.client = client;
    this.bindings = bindings;
    this.pending =
        new Projection<>(
            client,
            client.pods().inAnyNamespace().withField("status.phase", "Pending"),
            Pods::pending);
    this.attachments =
        new Projection<>(
            client, client.storage().v1().volumeAttachments(), KubernetesWorkloads::attachment);
  }

  private static Optional<Attachment> attachment(VolumeAttachment object) {
    VolumeAttachmentSpec spec = object.getSpec();
    if (!Bindings.DRIVER.equals(spec.getAttacher()) || object.isMarkedForDeletion()) {
      return Optional.empty();
    }
    return Optional.ofNullable(spec.getSource().getPersistentVolumeName())
        .map(volume -> new Attachment(new NodeId(spec.getNodeName()), volume));
  }

  @Override
  public Map<NodeId, Set<VolumeId>> attachments() {
    Map<NodeId, Set<VolumeId>> byNode = new HashMap<>();
    for (Attachment each : attachments.all().toList()) {
      bindings
          .volumeIn(each.persistentVolume())
          .ifPresent(id -> byNode.computeIfAbsent(each.node(), _ -> new HashSet<>()).add(id));
    }
    return byNode;
  }

  @Override
  public List<PendingPod> pending() {
    return pending.all().toList();
  }

  @Override
  public void close() {
    attachments.close();
    pending.close();
  }

  @Override
  public List<Workload> on(NodeId node) {
    return client
        .pods()
        .inAnyNamespace()
        .withField("spec.nodeName", node.value())
        .list()
        .getItems()
        .stream()
        .flatMap(pod ->
            Pods.workload(pod, claim -> bindings.volumeOf(pod.getMetadata().getNamespace(), claim))
                .stream())
        .toList();
  }

  @Override
  public void restart(Workload pod) {
    delete(client, pod.namespace(), pod.name(), pod.uid(), new DeleteOptionsBuilder());
  }

  @Override
  public void forceDelete(Workload pod) {
    delete(
        client,
        pod.namespace(),
        pod.name(),
        pod.uid(),
        new DeleteOptionsBuilder().withGracePeriodSeconds(0L));
    failIfHeld(pod);
  }

  /**
   * A Job's finalizer holds a deleted pod. With a pod failure policy, or the replacement policy
   * Failed, the Job waits for a terminal phase, which the lost kubelet cannot report. This follows
   * the deletion, because a failed pod is no longer listed: an interrupted call would not be
   * repeated.
   */
  private void failIfHeld(Workload deleted) {
    PodResource resource = client.pods().inNamespace(deleted.namespace()).withName(deleted.name());
    Pod pod = resource.get();
    if (pod == null
        || !pod.getMetadata().getUid().equals(deleted.uid())
        || Pods.hasTerminated(pod)) {
      return;
    }
    // The UID makes the API server refuse the patch for a successor of the same name.
    String patch =
        """
        {"metadata": {"uid": "%s"}, "status": {"phase": "Failed", "conditions": [{
          "type": "DisruptionTarget", "status": "True", "reason": "DeletionByAshlar",
          "message": "Ashlar fenced the pod's volumes on its lost node", "lastTransitionTime": "%s"}]}}
        """
            .formatted(deleted.uid(), pod.getMetadata().getDeletionTimestamp());
    try {
      resource.subresource("status").patch(PatchContext.of(PatchType.STRATEGIC_MERGE), patch);
    } catch (KubernetesClientException failed) {
      if (failed.getCode() != HTTP_NOT_FOUND) {
        throw failed;
      }
    }
  }

  /** By uid, which the client's DSL cannot express: a StatefulSet reuses the name. */
  static void delete(
      KubernetesClient client,
      String namespace,
      String name,
      String uid,
      DeleteOptionsBuilder options) {
    try {
      client.raw(
          "/api/v1/namespaces/%s/pods/%s".formatted(namespace, name),
          "DELETE",
          options.withNewPreconditions(null, uid).build());
    } catch (KubernetesClientException failed) {
      if (failed.getCode() != HTTP_NOT_FOUND && failed.getCode() != HTTP_CONFLICT) {
        throw failed;
      }
    }
  }

  @Override
  public Set<VolumeId> attachedTo(NodeId node) {
    return Stream.ofNullable(client.nodes().withName(node.value()).get())
        .flatMap(it -> it.getStatus().getVolumesAttached().stream())
        .map(AttachedVolume::getName)
        .filter(name -> name.startsWith(VOLUME_PREFIX))
        .flatMap(name -> Bindings.volumeId(name.substring(VOLUME_PREFIX.length())).stream())
        .collect(Collectors.toSet());
  }

  /**
   * The attach/detach controller does not watch for deleted VolumeAttachments; it notices one at
   * its next sync, up to a minute later. It does watch {@code volumesInUse}, and detaches at once
   * when a volume leaves that list.
   */
  @Override
  public void forceDetach(NodeId id, Set<VolumeId> volumes) {
    for (VolumeId volume : volumes) {
      client.storage().v1().volumeAttachments().withName(attachmentName(volume, id)).delete();
    }
    Node node = client.nodes().withName(id.value()).get();
    if (node != null) {
      List<String> inUse = new ArrayList<>(node.getStatus().getVolumesInUse());
      if (inUse.removeAll(volumes.stream().map(volume -> VOLUME_PREFIX + volume).toList())) {
        NodePatches.replace(client, node, "status", "volumesInUse", inUse);
      }
    }
  }

  /** As Kubernetes derives it. */
  static String attachmentName(VolumeId volume, NodeId node) {
    return "csi-" + Sha256.hex(volume + Bindings.DRIVER + node);
  }
}
