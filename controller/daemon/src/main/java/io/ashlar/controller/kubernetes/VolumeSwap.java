package io.ashlar.controller.kubernetes;

import io.ashlar.controller.platform.StalePods;
import io.ashlar.controller.state.ClaimTemplate;
import io.ashlar.controller.state.Replacement;
import io.ashlar.model.NodeId;
import io.ashlar.model.VolumeId;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeSpec;
import io.fabric8.kubernetes.api.model.storage.VolumeAttachment;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.Resource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Gives a claim another volume by replacing its PersistentVolume under the same name. The claim is
 * Lost meanwhile, so no pod of it is scheduled. A deleted claim would be created again by its
 * StatefulSet, operator or GitOps tool.
 */
record VolumeSwap(KubernetesClient client, Replacement replacement) {
  private static final String NO_FINALIZERS = "{\"metadata\":{\"uid\":\"%s\",\"finalizers\":null}}";

  /** Admission runs before the API server finds that the name is taken. */
  void dryRun(long sizeBytes) {
    // The hold deletes each pod, and the switch its successor.
    pods().requireDeletable(PodOwners.in(client), 2);
    try {
      client.persistentVolumes().resource(successor(sizeBytes)).dryRun().create();
    } catch (KubernetesClientException refused) {
      if (refused.getCode() != 409) {
        throw refused;
      }
    }
  }

  /** Returns what it waits for. */
  Optional<String> step(long sizeBytes, StalePods stale) {
    String name = replacement.before().volumeName();
    Optional<String> replacing =
        Optional.of("PersistentVolume %s is being replaced".formatted(name));
    Resource<PersistentVolume> resource = client.persistentVolumes().withName(name);
    PersistentVolume existing = resource.get();
    if (existing != null) {
      boolean wanted = KubernetesClaimObjects.isOf(existing, replacement.incoming());
      if (wanted && !isReversal()) {
        return Optional.empty();
      }
      if (wanted
          && !existing.isMarkedForDeletion()) { // an interrupted removal may have left it at Retain
        setPolicy(
            resource,
            existing.getMetadata().getUid(),
            successor(sizeBytes).getSpec().getPersistentVolumeReclaimPolicy());
        return Optional.empty();
      }
      if (!wanted && !KubernetesClaimObjects.isOf(existing, replacement.displaced())) {
        return Optional.of("PersistentVolume %s belongs to another volume".formatted(name))
            .filter(_ -> !isReversal());
      }
      stale.reset();
      remove(resource, existing.getMetadata().getUid());
      return replacing;
    }
    // Once the claim is Lost, neither the kubelet nor the attach/detach controller resolves it.
    if (claim().filter(it -> "Bound".equals(it.getStatus().getPhase())).isPresent()) {
      return replacing;
    }
    ClaimPods pods = stalePods(stale);
    pods.delete(client);
    if (!pods.all().isEmpty()) {
      return Optional.of("pod %s has not stopped".formatted(pods.names().getFirst()));
    }
    // The next step looks again, for what stale caches have let through.
    if (removeAttachments(name)) {
      return replacing;
    }
    client.persistentVolumes().resource(successor(sizeBytes)).create();
    return Optional.empty();
  }

  private boolean isReversal() {
    return !replacement.failure().isEmpty();
  }

  private ClaimPods pods() {
    ClaimTemplate claim = replacement.before().claim();
    return ClaimPods.read(client, claim.namespace(), claim.name());
  }

  /**
   * Kubernetes resolves a scheduled pod's volume only once. A reversal waits for no pod to end,
   * since none has mounted the other volume.
   */
  private ClaimPods stalePods(StalePods stale) {
    ClaimPods scheduled = pods().where(it -> it.getSpec().getNodeName() != null);
    Set<String> uids =
        stale.among(
            scheduled.all().stream()
                .map(it -> it.getMetadata().getUid())
                .collect(Collectors.toSet()));
    ClaimPods pods = scheduled.where(it -> uids.contains(it.getMetadata().getUid()));
    return isReversal() ? pods.deletable(PodOwners.in(client)) : pods;
  }

  private Optional<PersistentVolumeClaim> claim() {
    Replacement.Binding before = replacement.before();
    return Optional.ofNullable(
            client
                .persistentVolumeClaims()
                .inNamespace(before.claim().namespace())
                .withName(before.claim().name())
                .get())
        .filter(it -> it.getMetadata().getUid().equals(before.claimUid()));
  }

  private static PersistentVolume setPolicy(
      Resource<PersistentVolume> resource, String uid, String policy) {
    return resource.patch(
        AttachmentHolds.MERGE,
        "{\"metadata\":{\"uid\":\"%s\"},\"spec\":{\"persistentVolumeReclaimPolicy\":\"%s\"}}"
            .formatted(uid, policy));
  }

  /** Under Delete, the provisioner would ask for the displaced volume's deletion. */
  private static void remove(Resource<PersistentVolume> resource, String uid) {
    PersistentVolume retained = setPolicy(resource, uid, "Retain");
    resource.lockResourceVersion(retained.getMetadata().getResourceVersion()).delete();
    resource.patch(AttachmentHolds.MERGE, NO_FINALIZERS.formatted(uid));
  }

  /** They name the PersistentVolume, so the attacher would apply them to the incoming volume. */
  private boolean removeAttachments(String volumeName) {
    var attachments = client.storage().v1().volumeAttachments();
    List<VolumeAttachment> old =
        attachments.list().getItems().stream()
            .filter(it -> volumeName.equals(it.getSpec().getSource().getPersistentVolumeName()))
            .filter(it ->
                it.getMetadata()
                    .getName()
                    .equals(
                        KubernetesWorkloads.attachmentName(
                            replacement.displaced(), new NodeId(it.getSpec().getNodeName()))))
            .toList();
    for (VolumeAttachment attachment : old) {
      attachments.resource(attachment).delete();
      attachments
          .resource(attachment)
          .patch(AttachmentHolds.MERGE, NO_FINALIZERS.formatted(attachment.getMetadata().getUid()));
    }
    return !old.isEmpty();
  }

  /**
   * The attach/detach controller remembers a deleted pod for a while, and can create the displaced
   * volume's attachment again after the switch. When it deletes that, the attacher resolves the
   * PersistentVolume and asks to detach the incoming volume.
   */
  static boolean detachesPredecessor(KubernetesClient client, VolumeId volume, NodeId node) {
    var attachments = client.storage().v1().volumeAttachments();
    VolumeAttachment own =
        attachments.withName(KubernetesWorkloads.attachmentName(volume, node)).get();
    return own != null
        && !own.isMarkedForDeletion()
        && attachments.list().getItems().stream()
            .filter(it -> !it.getMetadata().getName().equals(own.getMetadata().getName()))
            .anyMatch(it -> it.isMarkedForDeletion() && it.getSpec().equals(own.getSpec()));
  }

  private PersistentVolume successor(long sizeBytes) {
    Replacement.Binding before = replacement.before();
    PersistentVolume volume =
        new ClaimManifest(before.claim())
            .volume(before.volumeName(), replacement.incoming(), sizeBytes);
    PersistentVolumeSpec source =
        new ClaimManifest(replacement.after())
            .volume(before.volumeName(), replacement.incoming(), sizeBytes)
            .getSpec();
    PersistentVolumeSpec spec = volume.getSpec();
    spec.setCsi(source.getCsi());
    spec.setMountOptions(source.getMountOptions());
    spec.setNodeAffinity(source.getNodeAffinity());
    spec.getClaimRef().setUid(before.claimUid());
    if (claim().filter(it -> !it.isMarkedForDeletion()).isEmpty()) {
      spec.setPersistentVolumeReclaimPolicy("Retain"); // its user deleted other data than this
    }
    return volume;
  }
}
