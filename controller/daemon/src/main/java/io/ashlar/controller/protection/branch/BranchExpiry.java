package io.ashlar.controller.protection.branch;

import com.google.common.base.Suppliers;
import io.ashlar.controller.cluster.Cluster;
import io.ashlar.controller.cluster.history.DeletionGate;
import io.ashlar.controller.metadata.Records.Versioned;
import io.ashlar.controller.platform.ClaimObjects;
import io.ashlar.controller.platform.orchestrator.Events;
import io.ashlar.controller.protection.rewind.RewindPoints;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.state.VolumeRecord;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Deletes the claims of branches whose time has ended. One thread of the leader. */
public final class BranchExpiry {
  private static final Predicate<VolumeRecord> EXPIRING =
      it -> it.visible() && BranchService.isBranch(it) && annotation(it).isPresent();

  private final Cluster cluster;
  private final ClaimObjects claims;
  private final Events events;

  public BranchExpiry(Cluster cluster, ClaimObjects claims, Events events) {
    this.cluster = cluster;
    this.claims = claims;
    this.events = events;
  }

  private static Optional<String> annotation(VolumeRecord volume) {
    return volume.spec().claimMetadata().map(it -> it.annotations().get(BranchService.EXPIRES));
  }

  public void step() {
    Instant now =
        Instant.ofEpochMilli(cluster.platform().epochMillis()); // before the gate checks the clock
    Supplier<DeletionGate> gate = Suppliers.memoize(() -> new DeletionGate(cluster));
    for (Versioned<VolumeRecord> stored : cluster.volumes().cached().where(EXPIRING)) {
      VolumeRecord volume = stored.value();
      String text = annotation(volume).orElseThrow();
      RewindPoints.timestamp(text)
          .filter(it -> it.isBefore(now) && cluster.isVerified(volume) && gate.get().isOpen())
          .ifPresent(expiry -> expire(volume, text, expiry));
    }
  }

  private void expire(VolumeRecord volume, String text, Instant expiry) {
    try {
      // A claim that returns from the trash brings its old annotation along.
      if (claims.deleteIf(
          volume,
          (annotations, created) ->
              text.equals(annotations.get(BranchService.EXPIRES)) && created.isBefore(expiry))) {
        events.volume(
            volume.id(),
            Events.normal(
                "BranchExpired",
                "The branch expired at %s. Its claim is deleted once no pod uses it.",
                text));
      }
    } catch (RefusedException refused) {
      events.volume(
          volume.id(),
          Events.warning(
              "BranchNotDeleted",
              "The branch has expired, but its claim was not deleted: %s",
              refused.getMessage()));
    }
  }
}
