package io.ashlar.controller.kubernetes;

import io.ashlar.controller.orchestrator.Claims;
import io.ashlar.controller.state.ClaimState;
import io.ashlar.model.VolumeId;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * {@link Claims} from PersistentVolumeClaims. Any claim can name a volume, so a claim counts only
 * if the PersistentVolume names it too.
 */
final class KubernetesClaims implements Claims, AutoCloseable {
  private final KubernetesClient client;
  private final Bindings bindings;
  private final Projection<Entry> claims;

  private record Entry(String persistentVolume, String uid, ClaimState state) {}

  KubernetesClaims(KubernetesClient client, Bindings bindings) {
    this.client = client;
    this.bindings = bindings;
    this.claims =
        new Projection<>(
            client, client.persistentVolumeClaims().inAnyNamespace(), KubernetesClaims::entry);
  }

  private static Optional<Entry> entry(PersistentVolumeClaim claim) {
    ObjectMeta meta = claim.getMetadata();
    ClaimState state = new ClaimState(meta.getNamespace(), meta.getName(), meta.getLabels());
    return Optional.ofNullable(claim.getSpec().getVolumeName())
        .map(volume -> new Entry(volume, meta.getUid(), state));
  }

  private Optional<VolumeId> volume(Entry claim) {
    return bindings.boundTo(claim.persistentVolume(), claim.uid());
  }

  @Override
  public Map<VolumeId, ClaimState> bound() {
    Map<VolumeId, ClaimState> bound = new HashMap<>();
    claims
        .all()
        .forEach(claim -> volume(claim).ifPresent(id -> bound.putIfAbsent(id, claim.state())));
    return bound;
  }

  @Override
  public Optional<ClaimState> reread(VolumeId volume, ClaimState claim) {
    return Optional.ofNullable(
            client
                .persistentVolumeClaims()
                .inNamespace(claim.namespace())
                .withName(claim.name())
                .get())
        .flatMap(KubernetesClaims::entry)
        .filter(it -> volume(it).equals(Optional.of(volume)))
        .map(Entry::state);
  }

  @Override
  public Map<String, String> stageSecrets(VolumeId volume) {
    return bindings.stageSecrets(volume);
  }

  @Override
  public void close() {
    claims.close();
  }
}
