package io.ashlar.controller.kubernetes;

import io.ashlar.controller.internal.ports.ClaimObjects;
import io.ashlar.controller.state.ClaimState;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.state.RefusedException.Kind;
import io.ashlar.controller.state.VolumeKeys;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.state.internal.ClaimTemplate;
import io.ashlar.controller.state.internal.ScaledWorkload;
import io.ashlar.internal.labels.ClaimMetadata;
import io.ashlar.model.VolumeId;
import io.fabric8.kubernetes.api.model.Namespace;
import io.fabric8.kubernetes.api.model.ObjectReference;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/** {@link ClaimObjects} on the API server. It changes no existing claim or PersistentVolume. */
final class KubernetesClaimObjects implements ClaimObjects {
  private final KubernetesClient client;
  private final Bindings bindings;
  private final KubernetesClaims claims;
  private final WorkloadScaler scaler;

  KubernetesClaimObjects(KubernetesClient client, Bindings bindings, KubernetesClaims claims) {
    this.client = client;
    this.bindings = bindings;
    this.claims = claims;
    this.scaler = new WorkloadScaler(client);
  }

  @Override
  public Optional<ClaimTemplate> templateOf(VolumeRecord volume) {
    return call(() -> persistentVolume(volume)).map(it -> templateOf(it, volume.spec().claim()));
  }

  private ClaimTemplate templateOf(PersistentVolume volume, Optional<ClaimState> recorded) {
    ObjectReference claim = volume.getSpec().getClaimRef();
    Optional<ClaimMetadata> original =
        recorded
            .filter(it -> it.qualifiedName().equals(claim.getNamespace() + "/" + claim.getName()))
            .flatMap(ClaimState::metadata);
    return claims
        .metadataOf(claim)
        .map(seen -> ClaimManifest.templateOf(volume, seen).withOriginal(original))
        .orElseGet(
            () ->
                ClaimManifest.templateOf(
                        volume,
                        new KubernetesClaims.Metadata(
                            recorded.map(ClaimState::labels).orElse(Map.of()), Map.of()))
                    .replacing(original));
  }

  /** Empty unless it names a claim. */
  private Optional<PersistentVolume> persistentVolume(VolumeRecord volume) {
    String name =
        bindings.persistentVolumeOf(volume.id()).orElseGet(() -> objectName(volume.spec().name()));
    return Optional.ofNullable(client.persistentVolumes().withName(name).get())
        .filter(it -> isOf(it, volume.id()) && it.getSpec().getClaimRef() != null);
  }

  private static boolean isOf(PersistentVolume object, VolumeId volume) {
    return object.getSpec().getCsi() != null
        && volume.value().equals(object.getSpec().getCsi().getVolumeHandle());
  }

  /** A name given through the CLI need not be a valid object name. */
  private static String objectName(String volumeName) {
    return volumeName.matches("[a-z0-9]([a-z0-9-]*[a-z0-9])?")
        ? volumeName
        : "ashlar-" + VolumeKeys.ofName(volumeName);
  }

  @Override
  public void requireBindable(ClaimTemplate claim, String volumeName, long sizeBytes) {
    String name = objectName(volumeName);
    run(
        () -> {
          Optional.ofNullable(client.persistentVolumes().withName(name).get())
              .ifPresent(it -> requireReserved(it, claim));
          if (!claimExists(claim, name)) {
            requireNamespace(claim.namespace());
            client
                .persistentVolumeClaims()
                .inNamespace(claim.namespace())
                .resource(new ClaimManifest(claim).claim(name, sizeBytes))
                .dryRun()
                .create();
          }
        });
  }

  private static void requireReserved(PersistentVolume existing, ClaimTemplate claim) {
    String name = existing.getMetadata().getName();
    boolean released =
        existing.getStatus() != null
            && Set.of("Released", "Failed")
                .contains(Objects.requireNonNullElse(existing.getStatus().getPhase(), ""));
    // Until it is gone, the provisioner may ask for the volume's deletion again.
    if (existing.isMarkedForDeletion()
        || (released && "Delete".equals(existing.getSpec().getPersistentVolumeReclaimPolicy()))) {
      throw new RefusedException(
          Kind.IN_PROGRESS, "Kubernetes is still deleting PersistentVolume %s", name);
    }
    ObjectReference holder = existing.getSpec().getClaimRef();
    if (released
        || holder == null
        || !claim.namespace().equals(holder.getNamespace())
        || !claim.name().equals(holder.getName())) {
      throw new RefusedException(
          Kind.WRONG_STATE,
          "PersistentVolume %s exists and is not available to claim %s: see 'kubectl get pv %1$s',"
              + " and delete it or name its claim",
          name,
          claim.qualifiedName());
    }
  }

  private boolean claimExists(ClaimTemplate claim, String volumeName) {
    PersistentVolumeClaim existing =
        client.persistentVolumeClaims().inNamespace(claim.namespace()).withName(claim.name()).get();
    if (existing != null
        && (existing.isMarkedForDeletion()
            || !volumeName.equals(existing.getSpec().getVolumeName()))) {
      throw new RefusedException(
          Kind.WRONG_STATE,
          "claim %s already exists: choose another name, or stop its pods and delete it first",
          claim.qualifiedName());
    }
    return existing != null;
  }

  /** A namespace that Ashlar created would lack the labels, quotas and policies of the old one. */
  private void requireNamespace(String name) {
    Namespace namespace = client.namespaces().withName(name).get();
    if (namespace == null) {
      throw new RefusedException(
          Kind.WRONG_STATE,
          "namespace %s does not exist: create it with 'kubectl create namespace %1$s', and apply"
              + " its workloads only after the claim is back",
          name);
    }
    if (namespace.isMarkedForDeletion()) {
      throw new RefusedException(
          Kind.WRONG_STATE,
          "namespace %s is still being deleted: wait until it is gone, and create it again",
          name);
    }
  }

  @Override
  public void bind(ClaimTemplate claim, VolumeRecord volume) {
    ClaimManifest manifest = new ClaimManifest(claim);
    String name = objectName(volume.spec().name());
    long sizeBytes = volume.spec().sizeBytes();
    run(
        () -> {
          PersistentVolume existing = client.persistentVolumes().withName(name).get();
          if (existing == null) {
            client
                .persistentVolumes()
                .resource(manifest.volume(name, volume.id(), sizeBytes))
                .create();
          } else if (!isOf(existing, volume.id())) {
            throw new RefusedException(
                Kind.WRONG_STATE, "PersistentVolume %s belongs to another volume", name);
          }
          if (!claimExists(claim, name)) {
            client
                .persistentVolumeClaims()
                .inNamespace(claim.namespace())
                .resource(manifest.claim(name, volume.spec().requestedBytes().orElse(sizeBytes)))
                .create();
          }
        });
  }

  @Override
  public Users usersOf(VolumeRecord volume) {
    return call(
        () ->
            persistentVolume(volume)
                .filter(this::hasClaim)
                .map(it -> it.getSpec().getClaimRef())
                .map(it -> scaler.usersOf(it.getNamespace(), it.getName()))
                .orElse(Users.NONE));
  }

  /** A retained PersistentVolume still names a claim whose name may have been reused. */
  private boolean hasClaim(PersistentVolume volume) {
    ObjectReference reference = volume.getSpec().getClaimRef();
    PersistentVolumeClaim claim =
        client
            .persistentVolumeClaims()
            .inNamespace(reference.getNamespace())
            .withName(reference.getName())
            .get();
    return claim != null && claim.getMetadata().getUid().equals(reference.getUid());
  }

  @Override
  public void stop(ScaledWorkload workload) {
    run(() -> scaler.scale(workload, now -> Math.min(now, workload.stoppedReplicas())));
  }

  @Override
  public void start(ScaledWorkload workload) {
    run(
        () ->
            scaler.scale(
                workload, now -> now == workload.stoppedReplicas() ? workload.replicas() : now));
  }

  private static void run(Runnable requests) {
    var _ =
        call(
            () -> {
              requests.run();
              return true;
            });
  }

  private static <T> T call(Supplier<T> requests) {
    try {
      return requests.get();
    } catch (KubernetesClientException failed) {
      boolean permanent = Set.of(400, 403, 422).contains(failed.getCode());
      throw new RefusedException(
          permanent ? Kind.WRONG_STATE : Kind.UNREACHABLE,
          "Kubernetes: %s",
          failed.getStatus() == null ? failed.getMessage() : failed.getStatus().getMessage());
    }
  }
}
