package io.ashlar.controller.sim;

import io.ashlar.controller.state.BackupRecord;
import io.ashlar.controller.status.Action;
import io.ashlar.model.NodeId;
import io.ashlar.model.VolumeId;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Compares what an action's warning says will be lost with what is lost. */
final class LossWarnings {
  private static final Pattern OUT_OF_SYNC = Pattern.compile("out of sync since (\\S+Z)");
  private static final Pattern SINCE_BACKUP = Pattern.compile("since the backup of (\\S+Z)");
  private static final Pattern NEWER = Pattern.compile("is newer than the replica on ([-\\w]+)");

  private final ModelSite site;
  private final World world;

  LossWarnings(ModelSite site) {
    this.site = site;
    this.world = site.world;
  }

  /** A promotion must lose no more than its warning says. */
  void checkPromotion(Action action) {
    Truth truth = world.truth(new VolumeId(action.arguments().getFirst()));
    Optional<ModelReplica> kept =
        world.nodes.get(new NodeId(action.arguments().get(1))).current(truth.id);
    if (kept.isEmpty() || kept.get().writes < 0 || kept.get().writes >= truth.writes) {
      return;
    }
    long firstLostMillis = truth.writeMillis.getOrDefault(kept.get().writes + 1, Long.MAX_VALUE);
    long lastLostMillis = truth.writeMillis.getOrDefault(truth.writes, firstLostMillis);
    Matcher since = OUT_OF_SYNC.matcher(action.warning());
    boolean truthful;
    if (since.find()) {
      world.count("promotions_dated");
      truthful = firstLostMillis >= Instant.parse(since.group(1)).toEpochMilli();
    } else if (action.warning().contains("has every write")) {
      truthful =
          lastLostMillis - firstLostMillis <= Duration.ofMinutes(1).toMillis()
              && site.record(truth.id)
                  .membership()
                  .memberOn(kept.get().node.id)
                  .orElseThrow()
                  .inSync();
    } else {
      truthful = action.warning().contains("discards");
    }
    Violation.require(
        truthful,
        "'%s' loses more than its warning says (%s): %s",
        action.command(),
        action.warning(),
        truth);
  }

  /** A restore must keep every write before the time that its warning names. */
  void checkRestore(Action action, BackupRecord backup) {
    Truth truth = world.truth(new VolumeId(backup.volumeId()));
    long version = backup.manifest().snapshot().version();
    Matcher since = SINCE_BACKUP.matcher(action.warning());
    Violation.require(since.find(), "'%s' does not say what it loses", action.command());
    world.count("restores_dated");
    Map.Entry<Long, Long> firstLost = truth.versionMillis.higherEntry(version);
    Violation.require(
        firstLost == null || firstLost.getValue() >= Instant.parse(since.group(1)).toEpochMilli(),
        "'%s' loses more than its warning says (%s): %s",
        action.command(),
        action.warning(),
        truth);

    Matcher newer = NEWER.matcher(action.warning());
    if (newer.find()) {
      Optional<ModelReplica> replica =
          world.nodes.get(new NodeId(newer.group(1))).current(truth.id);
      Violation.require(
          replica.isEmpty() || replica.get().reached <= version,
          "'%s' is preferred to a replica with later writes: %s",
          action.command(),
          truth);
    }
  }
}
