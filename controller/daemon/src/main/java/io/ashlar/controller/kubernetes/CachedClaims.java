package io.ashlar.controller.kubernetes;

import io.ashlar.controller.kubernetes.admission.PodAdmission;
import io.ashlar.model.VolumeId;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Resolves claims to replicas without a request to the API server. */
final class CachedClaims implements PodAdmission.Claims, AutoCloseable {
  private record Claim(Optional<String> volume, Optional<String> storageClass) {}

  private final Function<VolumeId, List<String>> locations;
  private final Projection<Claim> claims;
  private final Projection<VolumeId> volumes;
  private final Projection<String> classes;

  CachedClaims(KubernetesClient client, Function<VolumeId, List<String>> locations) {
    this.locations = locations;
    claims =
        new Projection<>(
            client, client.persistentVolumeClaims().inAnyNamespace(), CachedClaims::claim);
    volumes = new Projection<>(client, client.persistentVolumes(), CachedClaims::volume);
    classes =
        new Projection<>(
            client,
            client.storage().v1().storageClasses(),
            it -> Optional.of(it.getProvisioner()).filter(Bindings.DRIVER::equals));
  }

  private static Optional<Claim> claim(PersistentVolumeClaim claim) {
    return Optional.of(
        new Claim(
            Optional.ofNullable(claim.getSpec().getVolumeName()),
            Optional.ofNullable(claim.getSpec().getStorageClassName())));
  }

  private static Optional<VolumeId> volume(PersistentVolume volume) {
    return Optional.ofNullable(volume.getSpec().getCsi())
        .filter(csi -> csi.getDriver().equals(Bindings.DRIVER))
        .flatMap(csi -> Bindings.volumeId(csi.getVolumeHandle()));
  }

  @Override
  public Optional<List<String>> replicaNodes(String namespace, String name) {
    return claims
        .get(namespace + "/" + name)
        .flatMap(claim ->
            claim.volume().isPresent()
                ? claim.volume().flatMap(volumes::get).map(locations)
                : claim.storageClass().filter(this::isAshlarClass).map(_ -> List.of()));
  }

  @Override
  public boolean isAshlarClass(String name) {
    return classes.get(name).isPresent();
  }

  @Override
  public void close() {
    classes.close();
    volumes.close();
    claims.close();
  }
}
