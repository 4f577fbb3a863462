package io.ashlar.controller.kubernetes;

import io.ashlar.controller.state.internal.ClaimTemplate;
import io.ashlar.controller.state.internal.Replacement;
import io.ashlar.model.NodeId;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeSpec;
import io.fabric8.kubernetes.api.model.storage.VolumeAttachment;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.Resource;
import java.util.List;
import java.util.Optional;

/**
 * Gives a claim another volume by replacing its PersistentVolume under the same name. The claim is
 * Lost meanwhile, so no pod of it is scheduled. A deleted claim would be created again by its
 * StatefulSet, operator or GitOps tool.
 */
record VolumeSwap(KubernetesClient client, Replacement replacement) {
  private static final String NO_FINALIZERS = "{\"metadata\":{\"uid\":\"%s\",\"finalizers\":null}}";

  /** Returns what it waits for. */
  Optional<String> step(long sizeBytes) {
    String name = replacement.before().volumeName();
    Resource<PersistentVolume> resource = client.persistentVolumes().withName(name);
    PersistentVolume existing = resource.get();
    if (existing != null) {
      if (KubernetesClaimObjects.isOf(existing, replacement.incoming())) {
        return Optional.empty();
      }
      if (!KubernetesClaimObjects.isOf(existing, replacement.displaced())) {
        return Optional.of("PersistentVolume %s belongs to another volume".formatted(name));
      }
      remove(resource, existing.getMetadata().getUid());
    }
    // Kubernetes has resolved the volume of a scheduled pod, and does not do so again.
    ClaimTemplate claim = replacement.before().claim();
    ClaimPods scheduled =
        ClaimPods.read(client, claim.namespace(), claim.name())
            .where(it -> it.getSpec().getNodeName() != null);
    scheduled.delete(client);
    if (!scheduled.all().isEmpty()) {
      return Optional.of("pod %s has not stopped".formatted(scheduled.names().getFirst()));
    }
    // The next step looks again, for what stale caches have let through.
    if (removeAttachments(name) || existing != null) {
      return Optional.of("PersistentVolume %s is being replaced".formatted(name));
    }
    client.persistentVolumes().resource(successor(sizeBytes)).create();
    return Optional.empty();
  }

  /** Under Delete, the provisioner would ask for the displaced volume's deletion. */
  private static void remove(Resource<PersistentVolume> resource, String uid) {
    PersistentVolume retained =
        resource.patch(
            AttachmentHolds.MERGE,
            "{\"metadata\":{\"uid\":\"%s\"},\"spec\":{\"persistentVolumeReclaimPolicy\":\"Retain\"}}"
                .formatted(uid));
    resource.lockResourceVersion(retained.getMetadata().getResourceVersion()).delete();
    resource.patch(AttachmentHolds.MERGE, NO_FINALIZERS.formatted(uid));
  }

  /** They name the PersistentVolume, so the attacher would apply them to the incoming volume. */
  private boolean removeAttachments(String volumeName) {
    var attachments = client.storage().v1().volumeAttachments();
    List<VolumeAttachment> old =
        attachments.list().getItems().stream()
            .filter(it -> volumeName.equals(it.getSpec().getSource().getPersistentVolumeName()))
            .filter(
                it ->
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
    PersistentVolumeClaim claim =
        client
            .persistentVolumeClaims()
            .inNamespace(before.claim().namespace())
            .withName(before.claim().name())
            .get();
    if (claim == null
        || claim.isMarkedForDeletion()
        || !claim.getMetadata().getUid().equals(before.claimUid())) {
      spec.setPersistentVolumeReclaimPolicy("Retain"); // its user deleted other data than this
    }
    return volume;
  }
}
