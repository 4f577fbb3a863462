package io.ashlar.controller.kubernetes;

import static java.net.HttpURLConnection.HTTP_CONFLICT;
import static java.net.HttpURLConnection.HTTP_NOT_FOUND;

import io.ashlar.controller.orchestrator.Workload;
import io.ashlar.controller.orchestrator.Workloads;
import io.ashlar.controller.state.Sha256;
import io.ashlar.model.NodeId;
import io.ashlar.model.VolumeId;
import io.fabric8.kubernetes.api.model.AttachedVolume;
import io.fabric8.kubernetes.api.model.DeleteOptionsBuilder;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** {@link Workloads} from Pods, VolumeAttachments and the status of Nodes. */
final class KubernetesWorkloads implements Workloads {
  /** Of our volumes in the status of a Node. */
  static final String VOLUME_PREFIX = "kubernetes.io/csi/" + Bindings.DRIVER + "^";

  private final KubernetesClient client;
  private final Bindings bindings;

  KubernetesWorkloads(KubernetesClient client, Bindings bindings) {
    this.client = client;
    this.bindings = bindings;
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
        .flatMap(
            pod ->
                Pods.workload(
                    pod, claim -> bindings.volumeOf(pod.getMetadata().getNamespace(), claim))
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
