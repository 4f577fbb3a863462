package io.ashlar.controller.cluster.tenancy;

import com.google.common.base.Suppliers;
import io.ashlar.backup.Manifest;
import io.ashlar.controller.cluster.Cluster;
import io.ashlar.controller.cluster.history.RestorePoint;
import io.ashlar.controller.platform.ClaimObjects;
import io.ashlar.controller.platform.NamespaceIdentity;
import io.ashlar.controller.state.BackupRecord;
import io.ashlar.controller.state.ClaimState;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.state.VolumeRecord;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Decides whether old data belongs to the namespace that has its namespace's name now. Names are
 * reused, in this cluster and in others that share a target, so the UID decides. Data without one
 * must be from this cluster, and newer than the namespace. Serves one request, and blocks.
 */
public final class Ownership {
  private final Cluster cluster;
  private final Optional<ClaimObjects> claims;
  private final Supplier<String> clusterId;
  private final HandOvers handOvers;
  private final Supplier<Map<String, HandOvers.HandOver>> handedOver;
  private final Map<String, Optional<NamespaceIdentity>> namespaces = new HashMap<>();

  public Ownership(
      Cluster cluster,
      Optional<ClaimObjects> claims,
      Supplier<String> clusterId,
      HandOvers handOvers) {
    this.cluster = cluster;
    this.claims = claims;
    this.clusterId = clusterId;
    this.handOvers = handOvers;
    handedOver = Suppliers.memoize(handOvers::read);
  }

  /** Gives the namespace all data that bears its name up to now, and returns that time. */
  public Instant handOver(String namespace) {
    NamespaceIdentity present =
        identity(namespace)
            .orElseThrow(() ->
                new RefusedException(
                    RefusedException.Kind.NOT_FOUND,
                    "namespace %s does not exist: create it first",
                    namespace));
    long now = cluster.platform().epochMillis();
    handOvers.add(namespace, new HandOvers.HandOver(present.uid(), now));
    return Instant.ofEpochMilli(now);
  }

  public boolean owns(BackupRecord backup) {
    Manifest.Volume volume = backup.manifest().volume();
    Optional<VolumeRecord> record = cluster.cachedVolume(backup.volumeId());
    boolean local =
        record.isPresent()
            || backup
                .manifest()
                .lineage()
                .filter(it -> it.cluster().equals(clusterId.get()))
                .isPresent();
    // A volume that an administrator has restored from the trash brings its backups along.
    Optional<String> current = record.flatMap(it -> uidOf(it, volume.namespace()));
    return owns(volume.namespace(), volume.namespaceUid(), local, backup.createdMillis())
        || (current.isPresent() && owns(volume.namespace(), current, true, backup.createdMillis()));
  }

  /** Of a volume in the trash that was deleted from this namespace. */
  public boolean ownsTrashed(VolumeRecord volume, String namespace) {
    return owns(
        namespace, uidOf(volume, namespace), true, volume.trash().orElseThrow().deletedMillis());
  }

  public boolean owns(RestorePoint point) {
    if (point.backup().isPresent()) {
      return owns(point.backup().get());
    }
    Optional<ClaimState> claim =
        cluster.cachedVolume(point.volume()).flatMap(it -> it.spec().claim());
    return claim.isPresent()
        && owns(claim.get().namespace(), claim.get().namespaceUid(), true, point.millis());
  }

  private static Optional<String> uidOf(VolumeRecord volume, String namespace) {
    return volume
        .spec()
        .claim()
        .filter(it -> it.namespace().equals(namespace))
        .flatMap(ClaimState::namespaceUid);
  }

  private boolean owns(String namespace, Optional<String> uid, boolean local, long millis) {
    Optional<NamespaceIdentity> found =
        namespace.isEmpty() ? Optional.empty() : identity(namespace);
    if (found.isEmpty()) {
      return false;
    }
    NamespaceIdentity present = found.get();
    if (uid.isPresent()
        ? uid.get().equals(present.uid())
        : local && millis >= present.createdMillis()) {
      return true;
    }
    HandOvers.HandOver handOver = handedOver.get().get(namespace);
    return handOver != null && handOver.uid().equals(present.uid()) && millis <= handOver.millis();
  }

  private Optional<NamespaceIdentity> identity(String namespace) {
    return namespaces.computeIfAbsent(
        namespace,
        it ->
            claims.isPresent()
                ? claims.get().namespace(it)
                : Optional.of(NamespaceIdentity.TIMELESS));
  }
}
