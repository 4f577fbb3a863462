package io.ashlar.controller.protection.mirror;

import io.ashlar.controller.cluster.Cluster;
import io.ashlar.controller.protection.repository.BackupRecords;
import io.ashlar.controller.protection.standby.follow.Standby;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.state.backup.MirrorRecord;
import io.ashlar.controller.state.backup.MirrorRecord.Group;
import io.ashlar.controller.state.backup.MirrorRecord.Phase;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * A mirror as users, findings and metrics see it.
 *
 * @param lag the age of the instant that its standbys hold; empty without one
 * @param overdue by how much the lag exceeds what the source's backup interval explains
 */
public record MirrorStatus(
    String name,
    MirrorRecord mirror,
    State state,
    List<Volume> volumes,
    Optional<Duration> lag,
    Duration overdue) {

  /** The phases, by what they mean to a user. */
  public enum State {
    /** The leader has yet to act on the role. */
    PENDING,
    /** A standby that holds no common instant yet. */
    SYNCING,
    STANDBY,
    PROMOTING,
    PRIMARY,
    DEMOTING,
    /** Its final backups are complete, so another cluster can take over. */
    DEMOTED
  }

  /** A volume of the mirror in this cluster. */
  public record Volume(String member, VolumeRecord record) {}

  /** From the caches. */
  static MirrorStatus of(String name, MirrorRecord mirror, Cluster cluster, BackupRecords catalog) {
    MirrorVolumes volumes =
        new MirrorVolumes(name, mirror.spec(), cluster.volumes().cached().values(), List::of);
    long now = cluster.platform().epochMillis();
    Optional<Group> held = mirror.held().filter(_ -> mirror.hasStandbys());
    Optional<Duration> lag = held.map(it -> Duration.ofMillis(Math.max(0, now - it.millis())));
    Duration overdue =
        held.flatMap(it -> volumes.find(it.members().getFirst().volume()))
            .flatMap(it -> Standby.of(catalog, it))
            .flatMap(standby -> lag.map(it -> it.minus(standby.ageMax())))
            .filter(Duration::isPositive)
            .orElse(Duration.ZERO);
    return new MirrorStatus(
        name,
        mirror,
        state(mirror),
        volumes.all().stream()
            .map(it -> new Volume(volumes.memberOf(it), it))
            .sorted(
                Comparator.comparing(Volume::member).thenComparing(it -> it.record().spec().name()))
            .toList(),
        lag,
        overdue);
  }

  private static State state(MirrorRecord mirror) {
    if (mirror.phase() == Phase.NEW) {
      return State.PENDING;
    }
    if (mirror.spec().wantsPrimary() || mirror.phase() == Phase.PROMOTING) {
      return mirror.phase() == Phase.PRIMARY ? State.PRIMARY : State.PROMOTING;
    }
    if (mirror.hasStandbys()) {
      return mirror.held().isPresent() ? State.STANDBY : State.SYNCING;
    }
    return mirror.phase() == Phase.DEMOTED ? State.DEMOTED : State.DEMOTING;
  }
}
