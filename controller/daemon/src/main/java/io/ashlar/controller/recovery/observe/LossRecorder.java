package io.ashlar.controller.recovery.observe;

import io.ashlar.controller.cluster.Cluster;
import io.ashlar.controller.directory.AgentException;
import io.ashlar.controller.directory.health.VolumeHealth;
import io.ashlar.controller.metadata.Records.Versioned;
import io.ashlar.controller.state.DataLoss;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.env.Clock;
import io.ashlar.model.CoordinatorRef;
import io.ashlar.model.Member;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps observed data loss in the volume's record until it is repaired, so that a restart of a node
 * or a controller cannot hide it. Runs on the leader, in one thread.
 */
public final class LossRecorder implements AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(LossRecorder.class);
  private static final Duration VERIFY_INTERVAL = Duration.ofSeconds(15);

  private final Cluster cluster;
  private final Clock clock;
  private final ChangedVolumes changes;
  private final Map<String, Long> verifiedAtNanos = new HashMap<>();

  public LossRecorder(Cluster cluster, Clock clock) {
    this.cluster = cluster;
    this.clock = clock;
    this.changes = new ChangedVolumes(cluster, clock);
  }

  public void step() {
    if (cluster.nodes().isLivenessKnown()) {
      changes.forEach((key, record) ->
          record
              .filter(it -> it.exists() && cluster.isVerified(it))
              .ifPresentOrElse(it -> update(key, it), () -> verifiedAtNanos.remove(key)));
    }
  }

  private void update(String key, VolumeRecord record) {
    VolumeHealth health = cluster.health().assess(record);
    DataLoss loss = health.loss();
    if (loss.hasLostBlocks() && isVerificationDue(key) && isRepaired(record, health)) {
      loss = loss.withBlocksRepaired();
    }
    if (loss.hasLostBlocks()) {
      changes.revisit(key);
    } else {
      verifiedAtNanos.remove(key);
    }
    VolumeRecord next = withLastFlush(record, loss).withLoss(loss);
    if (next.equals(record)) {
      return;
    }
    Optional<Versioned<VolumeRecord>> stored = cluster.volumes().get(key);
    boolean written =
        stored.isPresent()
            && stored.get().value().equals(record)
            && cluster.volumes().swap(stored.get(), next).isPresent();
    if (written && !loss.equals(DataLoss.of(record))) {
      log.warn(
          "data loss {} volume={} loss={}",
          next.loss().isPresent() ? "recorded" : "cleared",
          record.id(),
          loss);
    }
  }

  /**
   * A coordinator that has vanished, or has lost its replicas, cannot record what it had flushed.
   */
  private VolumeRecord withLastFlush(VolumeRecord record, DataLoss loss) {
    Optional<CoordinatorRef> coordinator = record.membership().coordinator();
    boolean runs =
        loss.replicas().isEmpty()
            && coordinator.isPresent()
            && cluster.nodes().isHeard(coordinator.get().node());
    return runs ? record : cluster.nodes().observations().flushes().applyTo(record);
  }

  private boolean isVerificationDue(String key) {
    boolean due =
        clock.nanos() - verifiedAtNanos.computeIfAbsent(key, _ -> clock.nanos())
            >= VERIFY_INTERVAL.toNanos();
    if (due) {
      verifiedAtNanos.put(key, clock.nanos());
    }
    return due;
  }

  /**
   * Reading the blocks also refreshes what each node reports of them. A loss whose extent is not
   * known in full ends only after it was acknowledged.
   */
  private boolean isRepaired(VolumeRecord record, VolumeHealth health) {
    DataLoss loss = health.loss();
    boolean readable = false;
    for (Member member : record.membership().members()) {
      readable |= cluster.health().isIntact(member) && areReadable(member, record, loss.blocks());
    }
    return readable
        && !health.observedLoss().hasLostBlocks()
        && (loss.isVerifiable() || loss.acknowledged());
  }

  private boolean areReadable(Member member, VolumeRecord record, List<Long> blocks) {
    try {
      return cluster.agents().verifyBlocks(member.node(), record.id(), blocks).isEmpty();
    } catch (AgentException failed) {
      log.debug("blocks not verified volume={} error={}", record.id(), failed.getMessage());
      return false;
    }
  }

  @Override
  public void close() {
    changes.close();
  }
}
