package io.ashlar.controller.volume;

import com.google.common.base.Suppliers;
import io.ashlar.controller.cluster.Cluster;
import io.ashlar.controller.cluster.request.VolumeRecords;
import io.ashlar.controller.metadata.Records.Versioned;
import io.ashlar.controller.platform.orchestrator.Claims;
import io.ashlar.controller.state.ClaimState;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.model.VolumeId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Maps between volumes and claims during one request. The orchestrator's bindings take precedence
 * over the records: a retained volume still records a claim name that may have been reused.
 */
public final class VolumeLookup {
  private final Cluster cluster;
  private final VolumeRecords records;
  private final Optional<Claims> claims;
  private final Supplier<Map<VolumeId, ClaimState>> bound;

  public VolumeLookup(Cluster cluster, VolumeRecords records, Optional<Claims> claims) {
    this.cluster = cluster;
    this.records = records;
    this.claims = claims;
    this.bound = Suppliers.memoize(() -> claims.orElseThrow().bound());
  }

  public Optional<ClaimName> claim(VolumeRecord volume) {
    Optional<ClaimState> claim =
        claims.isPresent()
            ? Optional.ofNullable(bound.get().get(volume.id()))
            : volume.spec().claim().filter(_ -> !volume.deleted());
    return claim.map(it -> new ClaimName(it.namespace(), it.name()));
  }

  /** Whether Kubernetes attaches and detaches the volume. */
  public boolean isManagedByKubernetes(VolumeRecord volume) {
    return claims.isPresent() && claim(volume).isPresent();
  }

  public String displayName(VolumeRecord volume) {
    return claim(volume).map(ClaimName::toString).orElse(volume.spec().name());
  }

  /**
   * By id, name or {@code namespace/claim}. A colon may replace the slash, which proxies decode.
   */
  public Versioned<VolumeRecord> require(String reference) {
    String claim = reference.replace(':', '/');
    return records
        .findByIdOrName(reference)
        .or(() -> byClaim(claim))
        .orElseThrow(() -> VolumeRecords.notFound(claim));
  }

  private Optional<Versioned<VolumeRecord>> byClaim(String name) {
    if (!name.contains("/")) {
      return Optional.empty();
    }
    List<VolumeId> matches =
        cluster.volumes().cached().values().stream()
            .filter(volume -> claim(volume).filter(it -> it.toString().equals(name)).isPresent())
            .map(VolumeRecord::id)
            .filter(this::isStillBound)
            .toList();
    if (matches.size() > 1) {
      throw RefusedException.ambiguous(
          "claim %s is ambiguous; use one of the ids %s", name, matches);
    }
    return matches.stream().findFirst().flatMap(cluster::volume);
  }

  /** A stale cache must not direct a rollback or a deletion at the claim's previous volume. */
  public boolean isStillBound(VolumeId volume) {
    return claims.map(it -> it.reread(volume, bound.get().get(volume)).isPresent()).orElse(true);
  }
}
