package io.ashlar.controller.kubernetes;

import io.ashlar.controller.platform.ClaimSize;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.state.RefusedException.Kind;
import io.ashlar.labels.DeploymentTool;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.Status;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.math.RoundingMode;
import java.util.Map;
import java.util.Optional;

/** Reads and changes the size of a PersistentVolumeClaim object. Pure. */
final class ClaimRequests {
  private static final String STORAGE = "storage";

  private ClaimRequests() {}

  static ClaimSize sizeOf(PersistentVolumeClaim claim) {
    ObjectMeta meta = claim.getMetadata();
    return new ClaimSize(
        meta.getNamespace(),
        meta.getName(),
        meta.getResourceVersion(),
        bytes(claim.getSpec().getResources().getRequests()),
        claim.getStatus() == null ? 0 : bytes(claim.getStatus().getCapacity()));
  }

  private static long bytes(Map<String, Quantity> resources) {
    Quantity size = resources.get(STORAGE);
    return size == null
        ? 0
        : size.getNumericalAmount().setScale(0, RoundingMode.CEILING).longValue();
  }

  /** It keeps the resource version, so that its update is a compare-and-set. */
  static PersistentVolumeClaim requesting(PersistentVolumeClaim claim, long bytes) {
    return new PersistentVolumeClaimBuilder(claim)
        .editMetadata()
        .addToAnnotations(
            DeploymentTool.protection(
                claim.getMetadata().getLabels(), claim.getMetadata().getAnnotations()))
        .endMetadata()
        .editSpec()
        .editResources()
        .addToRequests(STORAGE, new Quantity(Math.ceilDiv(bytes, 1 << 20) + "Mi"))
        .endResources()
        .endSpec()
        .build();
  }

  /** Only its message tells a ResourceQuota or LimitRange from another admission check. */
  static RefusedException refusal(KubernetesClientException failed) {
    String message =
        Optional.ofNullable(failed.getStatus())
            .map(Status::getMessage)
            .orElse(String.valueOf(failed.getMessage()));
    boolean tooLarge =
        message.contains("exceeded quota") || message.contains("maximum storage usage");
    Kind kind =
        switch (failed.getCode()) {
          case 404, 409 -> Kind.STALE;
          case 400, 403, 422 -> tooLarge ? Kind.SIZE : Kind.WRONG_STATE;
          default -> Kind.UNREACHABLE;
        };
    return new RefusedException(kind, "%s", message);
  }
}
