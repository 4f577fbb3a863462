package io.ashlar.controller.cluster.tenancy;

import io.ashlar.backup.Manifest;
import io.ashlar.controller.platform.ClaimObjects;
import io.ashlar.controller.platform.access.Caller;
import io.ashlar.controller.state.ClaimTemplate;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.state.RefusedException.Kind;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.state.backup.TargetSpec;
import io.ashlar.model.ByteSizes;
import java.util.List;
import java.util.Optional;

/**
 * The rules for every {@link DataRoute}: the right to the source, the namespace, the volume mode
 * and the quota. The API applies the first two to tenants; the services apply the others to all
 * callers. Each method refuses or returns, and changes nothing.
 *
 * @param claims empty without an orchestrator, and so without quotas
 */
public record DataAccess(Optional<ClaimObjects> claims) {
  /**
   * Data leaves its namespace only for a tenant who could also read it there with a pod.
   *
   * @param to the namespace of the receiving claim; empty if the data goes to the user
   */
  public static void authorize(DataRoute route, Caller tenant, String from, Optional<String> to) {
    if (route.reach == DataRoute.Reach.NONE) {
      throw new RefusedException(Kind.FORBIDDEN, "%s needs the admin role", route.text);
    }
    requireClaimRights(tenant, from);
    if (to.equals(Optional.of(from))) {
      return;
    }
    if (route.reach == DataRoute.Reach.NAMESPACE) {
      throw new RefusedException(
          Kind.FORBIDDEN, "a claim outside namespace %s needs the admin role", from);
    }
    if (!tenant.claims().mayReadData(from)) {
      throw lacks(tenant, "create pods", from);
    }
    to.ifPresent(it -> requireClaimRights(tenant, it));
  }

  public static void requireClaimRights(Caller tenant, String namespace) {
    if (!tenant.claims().mayChange(namespace)) {
      throw lacks(tenant, "create and update claims", namespace);
    }
  }

  private static RefusedException lacks(Caller tenant, String right, String namespace) {
    return new RefusedException(
        Kind.FORBIDDEN,
        "user %s has neither the admin role nor the right to %s in namespace %s",
        tenant.user(),
        right,
        namespace);
  }

  /** For the provisioner, which does not say who created the claim. */
  public static void authorizeClaim(Manifest backup, TargetSpec target, String namespace) {
    String owner = backup.volume().namespace();
    if (!owner.isEmpty() && !owner.equals(namespace) && !target.allowCrossNamespaceRestore()) {
      throw new RefusedException(
              Kind.FORBIDDEN,
              "backup %s belongs to another namespace than '%s', and its target does not set"
                  + " allowCrossNamespaceRestore",
              backup.id(),
              namespace)
          .withRemedy("Restore it into its own namespace, or ask an administrator to set that.");
    }
  }

  /**
   * The user of a raw device controls every byte, so no node's kernel may mount that content. The
   * other direction stays open to clones: backup tools use it, with Kubernetes' consent.
   */
  public static void requireMode(DataRoute route, VolumeShape data, VolumeShape claim) {
    if (data.block() != claim.block() && !(route == DataRoute.CLONE && claim.block())) {
      throw new RefusedException(
          Kind.WRONG_STATE,
          "the data has volume mode %s, and %s cannot turn it into %s: use a claim with volumeMode:"
              + " %1$s%s",
          data.mode(),
          route.text,
          claim.mode(),
          route == DataRoute.RESTORE_FROM
              ? ". To start empty, label the claim ashlar.io/restore-from=none"
              : "");
    }
  }

  /** For a claim that Ashlar creates with the data's size, so that Kubernetes applies the quota. */
  public void admitNewClaim(ClaimTemplate claim, String volumeName, long sizeBytes) {
    claims.orElseThrow().requireBindable(claim, volumeName, sizeBytes);
  }

  /** For a claim that exists. A quota counts its request, and would not see larger data. */
  public void admit(
      DataRoute route, VolumeShape data, String namespace, String name, VolumeShape claim) {
    requireMode(route, data, claim);
    if (data.sizeBytes() > claim.sizeBytes() && quota(namespace, name).isPresent()) {
      throw new RefusedException(
          Kind.WRONG_STATE,
          "the data needs %s, but the storage quota of namespace %s counts only %s for claim %s: %s"
              + " %dMi",
          ByteSizes.roundedUp(data.sizeBytes()),
          namespace,
          ByteSizes.roundedUp(claim.sizeBytes()),
          name,
          route == DataRoute.REPLACE
              ? "first expand the claim to"
              : "create the claim again with a request of",
          Math.ceilDiv(data.sizeBytes(), 1 << 20));
    }
  }

  /**
   * A replacement from a backup leaves one more volume in the trash, where no quota counts it.
   *
   * @param trash of the whole cluster
   */
  public void admitDisplacement(String namespace, String claim, List<VolumeRecord> trash) {
    long displacedBytes =
        trash.stream()
            .filter(it ->
                it.replacement()
                    .filter(last ->
                        last.displaces(it)
                            && last.failure().isEmpty()
                            && last.before().claim().namespace().equals(namespace))
                    .isPresent())
            .mapToLong(it -> it.spec().sizeBytes())
            .sum();
    if (displacedBytes > 0 && displacedBytes > quota(namespace, claim).orElse(Long.MAX_VALUE)) {
      throw new RefusedException(
          Kind.WRONG_STATE,
          "earlier replacements have left %s in the trash, more than the storage quota of namespace"
              + " %s: have an admin run 'ashlar trash purge', or restore to a new claim",
          ByteSizes.roundedUp(displacedBytes),
          namespace);
    }
  }

  private Optional<Long> quota(String namespace, String claim) {
    return claims.flatMap(it -> it.storageQuota(namespace, claim));
  }
}
