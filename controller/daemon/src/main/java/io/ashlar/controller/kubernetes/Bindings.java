package io.ashlar.controller.kubernetes;

import io.ashlar.controller.metadata.keys.KeyEntries;
import io.ashlar.controller.state.VolumeKeys;
import io.ashlar.model.VolumeId;
import io.fabric8.kubernetes.api.model.ObjectReference;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.SecretReference;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Which claim each Ashlar volume is bound to, from the PersistentVolumes. */
final class Bindings implements AutoCloseable {
  static final String DRIVER = "csi.ashlar.io";

  private final KubernetesClient client;
  private final Projection<Binding> bindings;

  private record Binding(
      String name,
      VolumeId volume,
      ObjectReference claim,
      Optional<SecretReference> stageSecret,
      boolean retained) {}

  Bindings(KubernetesClient client) {
    this.client = client;
    this.bindings = new Projection<>(client, client.persistentVolumes(), Bindings::binding);
  }

  private static Optional<Binding> binding(PersistentVolume volume) {
    ObjectReference claim = volume.getSpec().getClaimRef();
    return Optional.ofNullable(volume.getSpec().getCsi())
        .filter(csi -> claim != null && csi.getDriver().equals(DRIVER))
        .flatMap(csi -> volumeId(csi.getVolumeHandle()))
        .map(id ->
            new Binding(
                volume.getMetadata().getName(),
                id,
                claim,
                Optional.ofNullable(volume.getSpec().getCsi().getNodeStageSecretRef()),
                "Retain".equals(volume.getSpec().getPersistentVolumeReclaimPolicy())));
  }

  /** Empty for a handle that Ashlar cannot have issued. */
  static Optional<VolumeId> volumeId(String handle) {
    return VolumeKeys.ofId(handle).map(_ -> new VolumeId(handle));
  }

  /** From the cache. */
  Map<VolumeId, ObjectReference> claims() {
    return bindings
        .all()
        .collect(Collectors.toMap(Binding::volume, Binding::claim, (first, _) -> first));
  }

  /** From the cache. Empty unless the PersistentVolume is bound to the claim with this uid. */
  Optional<VolumeId> boundTo(String persistentVolume, String claimUid) {
    return bindings
        .get(persistentVolume)
        .filter(it -> claimUid.equals(it.claim().getUid()))
        .map(Binding::volume);
  }

  /** From the cache. */
  Optional<VolumeId> volumeIn(String persistentVolume) {
    return bindings.get(persistentVolume).map(Binding::volume);
  }

  /** From the cache. */
  boolean isRetained(String persistentVolume) {
    return bindings.get(persistentVolume).filter(Binding::retained).isPresent();
  }

  /** From the cache: the name of the volume's PersistentVolume. */
  Optional<String> persistentVolumeOf(VolumeId volume) {
    return bindings.all().filter(it -> it.volume().equals(volume)).map(Binding::name).findFirst();
  }

  /** Blocks. Empty if the claim is not bound to an Ashlar volume. */
  Optional<VolumeId> volumeOf(String namespace, String claim) {
    return Optional.ofNullable(
            client.persistentVolumeClaims().inNamespace(namespace).withName(claim).get())
        .map(it -> it.getSpec().getVolumeName())
        .flatMap(name ->
            bindings
                .get(name)
                .or(() ->
                    Optional.ofNullable(client.persistentVolumes().withName(name).get())
                        .flatMap(Bindings::binding)))
        .map(Binding::volume);
  }

  /** Blocks. */
  Map<String, String> stageSecrets(VolumeId volume) {
    return bindings
        .all()
        .filter(it -> it.volume().equals(volume))
        .findFirst()
        .flatMap(Binding::stageSecret)
        .map(secret -> KeyEntries.of(NamedSecrets.read(client, secret)))
        .orElse(Map.of());
  }

  @Override
  public void close() {
    bindings.close();
  }
}
