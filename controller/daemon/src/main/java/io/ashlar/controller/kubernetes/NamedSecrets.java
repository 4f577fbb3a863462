package io.ashlar.controller.kubernetes;

import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretReference;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds the Secrets that Ashlar's StorageClasses and PersistentVolumes name for keys. */
public final class NamedSecrets {
  private static final Logger log = LoggerFactory.getLogger(NamedSecrets.class);

  private NamedSecrets() {}

  /** The contents of those that the controller may read. Lists every PersistentVolume. */
  public static List<Map<String, String>> readAll(KubernetesClient client) {
    try (Projection<SecretReference> ofVolumes =
        new Projection<>(client, client.persistentVolumes(), NamedSecrets::ofVolume)) {
      Stream<SecretReference> ofClasses =
          client.storage().v1().storageClasses().list().getItems().stream()
              .filter(it -> it.getProvisioner().equals(Bindings.DRIVER))
              .flatMap(it -> ofClass(it.getParameters()));
      return Stream.concat(ofClasses, ofVolumes.all())
          .distinct()
          .map(it -> read(client, it))
          .toList();
    }
  }

  private static Optional<SecretReference> ofVolume(PersistentVolume volume) {
    return Optional.ofNullable(volume.getSpec().getCsi())
        .filter(csi -> csi.getDriver().equals(Bindings.DRIVER))
        .map(csi -> csi.getNodeStageSecretRef());
  }

  /** Templated names are resolved only in the PersistentVolumes. */
  private static Stream<SecretReference> ofClass(Map<String, String> parameters) {
    return Stream.of("", "provisioner-", "node-stage-")
        .map(use -> "csi.storage.k8s.io/" + use + "secret-")
        .map(key ->
            new SecretReference(parameters.get(key + "name"), parameters.get(key + "namespace")))
        .filter(it -> isLiteral(it.getName()) && isLiteral(it.getNamespace()));
  }

  private static boolean isLiteral(String name) {
    return name != null && name.matches("[a-z0-9][a-z0-9.-]*");
  }

  static Map<String, String> read(KubernetesClient client, SecretReference secret) {
    try {
      return entries(
          client.secrets().inNamespace(secret.getNamespace()).withName(secret.getName()).get());
    } catch (KubernetesClientException failed) {
      log.warn(
          "cannot read secret={}/{} status={}: a Vault token in it is renewed only by daemons that"
              + " have used it, and a shared volume that needs it cannot start",
          secret.getNamespace(),
          secret.getName(),
          failed.getCode());
      return Map.of();
    }
  }

  /** Decoded; empty for null, which the client returns for a missing Secret. */
  static Map<String, String> entries(Secret secret) {
    Map<String, String> entries = new HashMap<>();
    if (secret != null && secret.getData() != null) {
      secret
          .getData()
          .forEach((key, value) ->
              entries.put(
                  key, new String(Base64.getDecoder().decode(value), StandardCharsets.UTF_8)));
    }
    return entries;
  }
}
