package io.ashlar.controller.kubernetes;

import io.ashlar.controller.state.internal.ClaimTemplate;
import io.ashlar.model.VolumeId;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.ObjectReference;
import io.fabric8.kubernetes.api.model.ObjectReferenceBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeSpec;
import io.fabric8.kubernetes.api.model.PersistentVolumeSpecBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.SecretReference;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** A pre-bound PersistentVolume and claim, modelled on an earlier PersistentVolume. Pure. */
record ClaimManifest(ClaimTemplate template) {
  private static final KubernetesSerialization JSON = new KubernetesSerialization();

  /** Keeps the spec, and the annotations with which the provisioner deletes the volume. */
  static ClaimTemplate templateOf(PersistentVolume volume, KubernetesClaims.Metadata claim) {
    ObjectReference reference = volume.getSpec().getClaimRef();
    Map<String, String> annotations = new TreeMap<>(volume.getMetadata().getAnnotations());
    annotations.keySet().removeIf(key -> !key.contains("kubernetes.io/provision"));
    PersistentVolume kept =
        new PersistentVolumeBuilder()
            .withNewMetadata()
            .withAnnotations(annotations)
            .endMetadata()
            .withSpec(new PersistentVolumeSpecBuilder(volume.getSpec()).withClaimRef(null).build())
            .build();
    SecretReference secret = volume.getSpec().getCsi().getNodeStageSecretRef();
    return new ClaimTemplate(
        reference.getNamespace(),
        reference.getName(),
        JSON.asJson(kept),
        claim.labels(),
        claim.annotations(),
        secret == null ? "" : secret.getNamespace() + "/" + secret.getName());
  }

  private PersistentVolume model() {
    return JSON.unmarshal(template.persistentVolume(), PersistentVolume.class);
  }

  PersistentVolume volume(String name, VolumeId id, long sizeBytes) {
    PersistentVolume volume = model();
    volume.setMetadata(new ObjectMetaBuilder(volume.getMetadata()).withName(name).build());
    volume.getSpec().setCapacity(storage(sizeBytes));
    volume.getSpec().getCsi().setVolumeHandle(id.value());
    volume
        .getSpec()
        .setClaimRef(
            new ObjectReferenceBuilder()
                .withApiVersion("v1")
                .withKind("PersistentVolumeClaim")
                .withNamespace(template.namespace())
                .withName(template.name())
                .build());
    return volume;
  }

  PersistentVolumeClaim claim(String volumeName, long sizeBytes) {
    PersistentVolumeSpec spec = model().getSpec();
    return new PersistentVolumeClaimBuilder()
        .withNewMetadata()
        .withNamespace(template.namespace())
        .withName(template.name())
        .withLabels(template.labels())
        .withAnnotations(template.annotations())
        .endMetadata()
        .withNewSpec()
        .withVolumeName(volumeName)
        .withAccessModes(spec.getAccessModes())
        .withVolumeMode(spec.getVolumeMode())
        // Without a class, admission would add the default one.
        .withStorageClassName(Objects.requireNonNullElse(spec.getStorageClassName(), ""))
        .withVolumeAttributesClassName(spec.getVolumeAttributesClassName())
        .withNewResources()
        .withRequests(storage(sizeBytes))
        .endResources()
        .endSpec()
        .build();
  }

  /** Kubernetes reduces a binary quantity to its largest exact unit. */
  private static Map<String, Quantity> storage(long bytes) {
    return Map.of(
        "storage", new Quantity(bytes % 1024 == 0 ? bytes / 1024 + "Ki" : Long.toString(bytes)));
  }
}
