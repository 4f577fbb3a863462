package io.ashlar.controller.kubernetes;

import io.ashlar.controller.backup.internal.ClaimClass;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.state.RefusedException.Kind;
import io.ashlar.controller.state.VolumeUse;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeBuilder;
import io.fabric8.kubernetes.api.model.SecretReference;
import io.fabric8.kubernetes.api.model.storage.StorageClass;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Gives a restored volume the PersistentVolume that the provisioner would have created. Pure. */
record ClassClaims(String ownNamespace, ClaimClass.Request request) {
  private static final String RESERVED = "csi.storage.k8s.io/";

  ClaimClass of(List<StorageClass> all) {
    StorageClass chosen =
        choose(all.stream().filter(it -> it.getProvisioner().equals(Bindings.DRIVER)).toList());
    Map<String, String> parameters = new TreeMap<>(chosen.getParameters());
    // The backup is the source, and its content counts in its own sectors.
    parameters
        .keySet()
        .removeIf(
            key -> key.startsWith(RESERVED) || key.matches("(.*/)?(restore-from|sector-size)"));
    return new ClaimClass(
        ClaimManifest.templateOf(
            persistentVolume(chosen), new KubernetesClaims.Metadata(Map.of(), Map.of())),
        parameters);
  }

  private StorageClass choose(List<StorageClass> ours) {
    List<Predicate<StorageClass>> rules =
        request.storageClass().isEmpty()
            ? List.of(
                it ->
                    "true"
                        .equals(
                            it.getMetadata()
                                .getAnnotations()
                                .get("storageclass.kubernetes.io/is-default-class")),
                _ -> ours.size() == 1,
                it -> name(it).equals("ashlar"))
            : List.of(it -> name(it).equals(request.storageClass()));
    return rules.stream()
        .flatMap(rule -> ours.stream().filter(rule))
        .findFirst()
        .orElseThrow(
            () ->
                new RefusedException(
                    Kind.INVALID,
                    "name one of Ashlar's storage classes: %s",
                    ours.stream().map(ClassClaims::name).toList()));
  }

  private static String name(StorageClass storageClass) {
    return storageClass.getMetadata().getName();
  }

  private PersistentVolume persistentVolume(StorageClass chosen) {
    VolumeUse use = request.use();
    SecretReference own =
        request.keySecret().isEmpty()
            ? null
            : new SecretReference(request.keySecret(), ownNamespace);
    return new PersistentVolumeBuilder()
        .withNewMetadata()
        .addToAnnotations("pv.kubernetes.io/provisioned-by", Bindings.DRIVER)
        .endMetadata()
        .withNewSpec()
        .withStorageClassName(name(chosen))
        .withPersistentVolumeReclaimPolicy(
            Objects.requireNonNullElse(chosen.getReclaimPolicy(), "Delete"))
        .withAccessModes(use.multiNode() ? "ReadWriteMany" : "ReadWriteOnce")
        .withVolumeMode(use.block() ? "Block" : "Filesystem")
        .withMountOptions(use.block() ? List.of() : chosen.getMountOptions())
        .withNewClaimRef()
        .withNamespace(request.namespace())
        .withName(request.name())
        .endClaimRef()
        .withNewCsi()
        .withDriver(Bindings.DRIVER)
        .withFsType(use.block() ? null : use.fsType())
        .withNodeStageSecretRef(secret(chosen, "node-stage-").orElse(own))
        .withNodePublishSecretRef(secret(chosen, "node-publish-").orElse(own))
        .endCsi()
        .endSpec()
        .build();
  }

  private Optional<SecretReference> secret(StorageClass chosen, String use) {
    Map<String, String> parameters = chosen.getParameters();
    return Stream.of(RESERVED + use + "secret-", RESERVED + "secret-")
        .filter(
            key ->
                parameters.containsKey(key + "name") && parameters.containsKey(key + "namespace"))
        .findFirst()
        .map(
            key ->
                new SecretReference(
                    resolved(parameters.get(key + "name")),
                    resolved(parameters.get(key + "namespace"))));
  }

  private String resolved(String template) {
    String text =
        template
            .replace("${pvc.namespace}", request.namespace())
            .replace("${pvc.name}", request.name())
            .replace("${pv.name}", request.volumeName());
    if (text.contains("${")) {
      throw new RefusedException(
          Kind.INVALID,
          "the class names its Secret by '%s', which a new claim does not have: use another class",
          template);
    }
    return text;
  }
}
