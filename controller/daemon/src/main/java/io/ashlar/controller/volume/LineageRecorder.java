package io.ashlar.controller.volume;

import io.ashlar.backup.Lineage;
import io.ashlar.controller.cluster.Cluster;
import io.ashlar.controller.cluster.history.Branch;
import io.ashlar.controller.cluster.history.ClaimHistory;
import io.ashlar.controller.cluster.history.Forks;
import io.ashlar.controller.cluster.history.Histories;
import io.ashlar.controller.metadata.Records.Versioned;
import io.ashlar.controller.platform.orchestrator.Claims;
import io.ashlar.controller.state.ClaimState;
import io.ashlar.controller.state.ContentSource;
import io.ashlar.controller.state.RestoreChanges;
import io.ashlar.controller.state.VolumeHistory;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.model.VolumeId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Records that a volume has taken a claim over from this cluster's earlier volumes: after a
 * migration, a restore from the trash, or because the claim was created again. One thread.
 */
public final class LineageRecorder {
  private static final Predicate<VolumeRecord> CLAIMED =
      it ->
          it.visible() && it.spec().claim().isPresent() && RestoreChanges.unfinished(it).isEmpty();

  /** Bounds the work of a new leader, and the writes after an upgrade. */
  private static final int VOLUMES_PER_STEP = 200;

  private final Cluster cluster;
  private final Histories histories;
  private final Optional<Claims> claims;

  /** The bindings that need no change. */
  private Map<VolumeId, ClaimState> recorded = Map.of();

  public LineageRecorder(Cluster cluster, Histories histories, Optional<Claims> claims) {
    this.cluster = cluster;
    this.histories = histories;
    this.claims = claims;
  }

  public void step(boolean leads) {
    List<Versioned<VolumeRecord>> claimed =
        leads ? cluster.volumes().cached().where(CLAIMED) : List.of();
    Map<VolumeId, ClaimState> next = new HashMap<>();
    if (!claimed.isEmpty()) {

      Optional<Map<VolumeId, ClaimState>> bound = claims.map(Claims::bound);
      int budget = VOLUMES_PER_STEP;
      for (Versioned<VolumeRecord> volume : claimed) {
        VolumeId id = volume.value().id();
        ClaimState claim = volume.value().spec().claim().orElseThrow();
        boolean holds =
            bound.map(it -> it.containsKey(id) && it.get(id).isSameClaim(claim)).orElse(true);
        if (holds
            && cluster.isVerified(volume.value())
            && (claim.equals(recorded.get(id)) || (budget-- > 0 && record(volume)))) {
          next.put(id, claim);
        }
      }
    }
    recorded = next;
  }

  /** False after a lost race. */
  private boolean record(Versioned<VolumeRecord> stored) {
    VolumeRecord volume = stored.value();
    String id = volume.id().value();
    ClaimHistory history = histories.ofClaim(Histories.claimOf(volume));
    Lineage lineage = histories.lineageOf(volume);
    // Backups that restore-from could not see are for the user to give up.
    boolean searched =
        lineage.sequence() > 0
            && Forks.restoreTarget(volume).isPresent()
            && !hadAnotherClaim(volume);
    List<Branch> earlier =
        history.branches().stream()
            .filter(it -> history.isOwn(it) && it.hasData() && !it.volume().equals(id))
            .filter(it ->
                lineage.supersededUpTo(it.volume()) != Lineage.EVERYTHING
                    || lineage.sequence() <= it.lineage().sequence())
            .filter(it -> !searched || it.record().isPresent() || it.lineage().knows(id))
            .filter(it -> claims.isPresent() || it.record().filter(VolumeRecord::visible).isEmpty())
            .toList();
    Lineage known =
        earlier.isEmpty()
            ? lineage
            : history
                .superseding(withOrigin(lineage, volume, earlier), earlier)
                .since(cluster.platform().epochMillis());
    Stream<String> names =
        history.branches().stream().filter(it -> known.knows(it.volume())).flatMap(Branch::names);
    Lineage next = known.withFormerNames(Stream.concat(known.formerNames().stream(), names));
    if (next.equals(lineage)) {
      return true;
    }
    return claims
            .map(it -> it.reread(volume.id(), volume.spec().claim().orElseThrow()).isPresent())
            .orElse(true)
        && cluster.volumes().swap(stored, VolumeHistory.withLineage(volume, next)).isPresent();
  }

  private static boolean hadAnotherClaim(VolumeRecord volume) {
    return VolumeHistory.of(volume)
        .formerClaim()
        .filter(it -> !it.claim().equals(Histories.claimOf(volume)))
        .isPresent();
  }

  /**
   * A clone of an earlier volume continues the claim's data, and so does a volume that was filled
   * under another claim, as by a migration. Standbys follow only a volume with a predecessor.
   */
  private static Lineage withOrigin(Lineage lineage, VolumeRecord volume, List<Branch> earlier) {
    if (!lineage.predecessor().isEmpty()) {
      return lineage;
    }
    for (Branch it : earlier) {
      Optional<ContentSource> source =
          volume.source().filter(from -> from.volume().value().equals(it.volume()));
      if (source.isPresent()) {
        int snapshot = source.get().direct() ? 0 : source.get().snapshot();
        return lineage.from(it.volume(), snapshot, false, lineage.forkedFrom());
      }
    }
    // One that returns to its own claim, as from the trash, is no descendant of the later ones.
    Branch last = earlier.getLast();
    return hadAnotherClaim(volume) && !last.lineage().knows(volume.id().value())
        ? lineage.from(last.volume(), 0, false, lineage.forkedFrom())
        : lineage;
  }
}
