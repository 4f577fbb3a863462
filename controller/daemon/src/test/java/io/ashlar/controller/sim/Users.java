package io.ashlar.controller.sim;

import io.ashlar.controller.metadata.ClusterStore;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.state.VolumeRecord;
import java.time.Duration;
import java.util.List;

/** Claims that come, grow, change and go. */
final class Users {
  private static final int CLAIMS_MAX = 10;

  private final World world;
  private final Timeline timeline;
  private final long volumeBytesMax;
  private int count;

  boolean useTrash = true;
  boolean withMembers;

  /**
   * @param volumeBytesMax decides how tight space becomes
   */
  Users(World world, Timeline timeline, long volumeBytesMax) {
    this.world = world;
    this.timeline = timeline;
    this.volumeBytesMax = volumeBytesMax;
  }

  void create() {
    long sizeBytes = world.random.nextLong(1, volumeBytesMax >> 30) << 30;
    ModelClaim claim =
        new ModelClaim(
            world,
            "claim" + ++count,
            sizeBytes,
            world.pick(List.of(0, 1, SimClient.AUTO, SimClient.AUTO, 2)),
            world.pick(List.of("soft", "soft", "hard", "alwayson")));
    claim.wantsPod = true;
    claim.job = count % 4 == 2;
    claim.member = withMembers && count % 2 == 1;
    claim.replicas = claim.member ? 0 : claim.replicas;
    claim.keepDeleted =
        world.pick(
            List.of(
                Duration.ZERO,
                Duration.ofMinutes(10),
                SimClient.KEEP_DEFAULT,
                Duration.ofDays(90)));
    claim.keepDeleted = useTrash ? claim.keepDeleted : Duration.ZERO;
    claim.dropsSnapshots = world.random.nextInt(4) > 0;
    world.claims.add(claim);
    timeline.note("user_creates", claim.name);
  }

  /**
   * Deletes several claims in turn, as with a namespace, while the other applications keep writing.
   */
  void deleteSeveral() {
    for (ModelClaim claim : List.copyOf(world.claims)) {
      if (claim.volume != null && !claim.keepDeleted.isZero() && world.random.nextBoolean()) {
        timeline.note("user_deletes", claim.name);
        claim.deleted = true;
        timeline.run(Duration.ofSeconds(5));
      }
    }
    world.claims.stream()
        .filter(it -> it.volume != null)
        .forEach(it -> it.volume.growthBytes += it.sizeBytes);
  }

  /** Restores one of the volumes in the trash. It may be purged first. */
  private void restore() {
    List<ModelClaim> candidates = world.trash.claims();
    if (candidates.isEmpty()) {
      return;
    }
    ModelClaim claim = world.pick(candidates);
    timeline.note("user_restores", claim.name);
    timeline.runUntil(
        Duration.ofSeconds(40),
        () -> {
          try {
            world.controllers.any().client().restore(claim.volume.id);
          } catch (RefusedException | ClusterStore.StoreException later) {
            world.count("requests_repeated");
          }
          if (world.record(claim.name).filter(VolumeRecord::visible).isEmpty()) {
            return false;
          }
          world.trash.restored(claim);
          return true;
        });
  }

  void act() {
    if (world.random.nextInt(6) == 0) {
      restore();
    }
    List<ModelClaim> bound =
        world.claims.stream().filter(it -> it.volume != null && !it.deleted).toList();
    if (bound.isEmpty() || (world.claims.size() < CLAIMS_MAX && world.random.nextInt(5) == 0)) {
      create();
      return;
    }
    act(world.pick(bound));
  }

  private void act(ModelClaim claim) {
    switch (world.random.nextInt(8)) {
      case 0 -> {
        timeline.note("user_deletes", claim.name);
        claim.deleted = true;
      }
      case 1 -> expand(claim);
      case 2 -> {
        claim.replicas = world.random.nextInt(3);
        timeline.note("user_sets_replicas", claim.name + " " + claim.replicas);
        claim.changed();
      }
      case 3, 4 -> {
        timeline.note("user_writes", claim.name);
        claim.volume.growthBytes += claim.sizeBytes / 2;
      }
      case 5 -> snapshot(claim);
      default -> {
        timeline.note(claim.wantsPod ? "user_stops_pod" : "user_starts_pod", claim.name);
        claim.wantsPod = !claim.wantsPod;
      }
    }
  }

  void expand(ModelClaim claim) {
    timeline.note("user_expands", claim.name);
    claim.sizeBytes += 1L << 30;
    claim.changed();
  }

  /** Has the applications write until the pools are nearly as full as they allow. */
  void fill() {
    timeline.note("pools_filled", "");
    world.claims.forEach(claim -> claim.volume.growthBytes = claim.sizeBytes);
  }

  /** Its name begins like those of the schedule. */
  void snapshot(ModelClaim claim) {
    String name = RetentionChecks.SCHEDULE + "-mine-" + ++count;
    timeline.note("user_takes_snapshot", claim.name);
    boolean taken =
        timeline.runUntil(
            Duration.ofSeconds(40),
            () -> {
              try {
                world.controllers.any().client().snapshot(claim.volume.id, name);
                return true;
              } catch (RefusedException | ClusterStore.StoreException later) {
                return false;
              }
            });
    if (taken) {
      claim.snapshots.add(name);
    }
  }
}
