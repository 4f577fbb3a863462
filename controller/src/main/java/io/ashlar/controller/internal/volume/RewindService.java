package io.ashlar.controller.internal.volume;

import io.ashlar.controller.internal.history.Histories;
import io.ashlar.controller.internal.ports.ClaimObjects;
import io.ashlar.controller.internal.request.Checks;
import io.ashlar.controller.internal.request.Deadline;
import io.ashlar.controller.internal.request.VolumeRecords;
import io.ashlar.controller.internal.snapshot.TakenSnapshot;
import io.ashlar.controller.reconcile.Cluster;
import io.ashlar.controller.state.ClaimState;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.state.RefusedException.Kind;
import io.ashlar.controller.state.Sha256;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.state.VolumeSnapshot;
import io.ashlar.controller.state.backup.RestoreChanges;
import io.ashlar.controller.state.internal.ClaimTemplate;
import io.ashlar.controller.state.internal.Rewind;
import io.ashlar.controller.state.internal.ScaledWorkload;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Plans and requests rewinds, which {@link RewindReconciler} carries out. */
public final class RewindService {
  private final Cluster cluster;
  private final VolumeRecords records;
  private final VolumeService volumes;
  private final Histories histories;
  private final Optional<ClaimObjects> claims;

  public RewindService(
      Cluster cluster,
      VolumeRecords records,
      VolumeService volumes,
      Histories histories,
      Optional<ClaimObjects> claims) {
    this.cluster = cluster;
    this.records = records;
    this.volumes = volumes;
    this.histories = histories;
    this.claims = claims;
  }

  /**
   * What a rewind would do.
   *
   * @param obstacles why it cannot be done in place now
   * @param notes what the user should know before confirming
   */
  public record Plan(
      TakenSnapshot target,
      List<ScaledWorkload> workloads,
      List<String> obstacles,
      List<String> notes) {}

  /**
   * A new volume with the content of a snapshot.
   *
   * @param claim empty if its source has none
   */
  public record Copy(VolumeRecord volume, Optional<ClaimTemplate> claim) {}

  /**
   * @param to a snapshot of the volume, or a time
   */
  public Plan plan(String volumeId, String to) {
    VolumeRecord volume = records.require(volumeId).value();
    RewindPoints.Found found = find(volume, to);
    TakenSnapshot target = found.snapshot();
    RestoreChanges.requireFinished(volume);
    ClaimObjects.Users users = claims.map(it -> it.usersOf(volume)).orElse(ClaimObjects.Users.NONE);
    List<String> obstacles = new ArrayList<>(users.obstacles());
    if (RollbackTransitions.isInUse(volume)
        && users.pods().isEmpty()
        && Rewind.unfinished(volume).isEmpty()) {
      obstacles.add(
          claims.isPresent()
              ? "it is attached, but no pod uses it: wait until it is detached, or detach it"
              : "it is attached: unmount or detach it first");
    }
    if (!target.volume().id().equals(volume.id())) {
      obstacles.add(
          "snapshot '%s' belongs to an earlier volume of the claim, so it can only be copied"
              .formatted(target.snapshot().name()));
    }
    return new Plan(
        target,
        users.workloads(),
        obstacles,
        found.closer().map(RewindPoints::advice).stream().toList());
  }

  private RewindPoints.Found find(VolumeRecord volume, String to) {
    return RewindPoints.resolve(
        histories
            .around(volume)
            .within(volume.spec().claim().map(ClaimState::namespace).orElse("")),
        volume.id().value(),
        to,
        Instant.ofEpochMilli(cluster.platform().epochMillis()));
  }

  /**
   * Returns at once. Joins an unfinished rewind to the same snapshot, and replaces one to another
   * that is rolling back.
   */
  public VolumeRecord begin(String volumeId, String to, boolean safetySnapshot) {
    if (!cluster.volumes().allowsLevel(Rewind.LEVEL)) {
      throw new RefusedException(
          Kind.WRONG_STATE,
          "a rewind needs feature level %d: finish the upgrade ('ashlar cluster get' shows what it"
              + " waits for), or use 'ashlar volume rollback'",
          Rewind.LEVEL);
    }
    Plan plan = plan(volumeId, to);
    if (!plan.obstacles().isEmpty()) {
      throw new RefusedException(Kind.WRONG_STATE, "%s", String.join("; ", plan.obstacles()));
    }
    return records
        .update(volumeId, volume -> begun(volume, plan.target().snapshot(), safetySnapshot))
        .orElseThrow(() -> VolumeRecords.notFound(volumeId))
        .value();
  }

  private VolumeRecord begun(VolumeRecord volume, VolumeSnapshot target, boolean safetySnapshot) {
    Optional<Rewind> other = Rewind.unfinished(volume);
    if (other
        .filter(
            it ->
                it.precedesRollback()
                    || (it.snapshot() == target.number() && it.failure().isEmpty()))
        .isPresent()) {
      if (other.get().snapshot() != target.number()) {
        throw new RefusedException(
            Kind.WRONG_STATE,
            "a rewind to snapshot '%s' is still in progress, and ends by itself",
            other.get().snapshotName());
      }
      return volume;
    }
    if (!volume.visible()
        || volume.snapshots().numbered(target.number()).filter(it -> !it.hidden()).isEmpty()) {
      throw new RefusedException(
          Kind.NOT_FOUND, "snapshot '%s' or its volume was deleted meanwhile", target.name());
    }
    return volume.withRewind(
        Rewind.to(target, safetySnapshot, cluster.platform().epochMillis())
            .withWorkloads(other.map(Rewind::workloads).orElse(List.of())));
  }

  /**
   * Leaves the volume alone, and makes a new one. That gets a claim if the volume has one.
   * Idempotent for the same snapshot.
   *
   * @param name of the new claim, or else of the new volume
   * @param secrets those that stage the volume, for its key
   */
  public Copy copy(
      String volumeId, String to, String name, Map<String, String> secrets, Deadline deadline) {
    VolumeRecord source = records.require(volumeId).value();
    TakenSnapshot target = find(source, to).snapshot();
    Optional<ClaimTemplate> claim =
        claims.flatMap(it -> it.templateOf(source)).map(it -> renamed(it, name));
    if (claim.isEmpty() && name.contains("/")) {
      throw Checks.invalid(
          "volume '%s' has no claim: give the name of a new volume, not '%s'",
          source.spec().name(), name);
    }
    String volumeName =
        claim
            .map(
                it ->
                    "rewind-" + Sha256.hex(it.qualifiedName() + " " + target.id()).substring(0, 32))
            .orElse(name);
    long sizeBytes = target.snapshot().sizeBytes();
    claim.ifPresent(it -> claims.orElseThrow().requireBindable(it, volumeName, sizeBytes));
    VolumeRequest request =
        new VolumeRequest(
            volumeName,
            SizeRange.ANY,
            source.spec().uses(),
            Map.of(),
            Map.of(),
            secrets,
            new VolumeRequest.FromSnapshot(target.id()),
            VolumeRequest.Topology.ANY);
    VolumeRecord copy = volumes.create(request, Optional.of(target.volume()), deadline);
    claim.ifPresent(it -> claims.orElseThrow().bind(it, copy));
    return new Copy(copy, claim);
  }

  private static ClaimTemplate renamed(ClaimTemplate original, String name) {
    ClaimName claim = ClaimName.parse(name, original.namespace());
    return original.named(claim.namespace(), claim.name()).withoutMetadata();
  }
}
