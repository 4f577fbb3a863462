package io.ashlar.node.agent;

import io.ashlar.control.v1.HeartbeatReply;
import io.ashlar.control.v1.HeartbeatRequest;
import io.ashlar.control.v1.VolumeProblem;
import io.ashlar.model.FeatureLevel;
import io.ashlar.model.VolumeId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The status that heartbeats exchange: problems go out, feature level and readiness come back.
 *
 * <p>Readiness is latched. It paces a rollout, and Kubernetes replaces unready DaemonSet pods at
 * once, so a node that became unready again could be stopped out of turn. Thread-safe.
 */
public final class NodeStatus implements HeartbeatListener {
  private static final Logger LOG = LoggerFactory.getLogger(NodeStatus.class);
  private final ClusterFeatureLevel featureLevel;
  private final VolumeProblems problems;
  private volatile Supplier<Map<VolumeId, String>> deadMounts = Map::of;
  private volatile Supplier<List<VolumeProblem>> mountProblems = List::of;
  private volatile LongSupplier inventoryVersion = () -> 0;
  private volatile boolean started;
  private volatile String notReadyReason = "starting";

  public NodeStatus(ClusterFeatureLevel featureLevel, VolumeProblems problems) {
    this.featureLevel = featureLevel;
    this.problems = problems;
  }

  /**
   * The daemon has started. Only heartbeats that are sent from now on can make it ready.
   *
   * @param deadMountSource called for every heartbeat; must not block
   */
  public void started(Supplier<Map<VolumeId, String>> deadMountSource) {
    deadMounts = deadMountSource;
    updateReadiness("waiting for a controller to answer a heartbeat");
    started = true;
  }

  /** The node agent lists replicas from now on; the supplier must not block. */
  public void announceInventory(LongSupplier version) {
    inventoryVersion = version;
  }

  /** Heartbeats carry these from now on; the supplier must not block. */
  public void announceMountProblems(Supplier<List<VolumeProblem>> source) {
    mountProblems = source;
  }

  /** Why a rollout must wait for this node; empty once it is ready. */
  public Optional<String> notReadyReason() {
    return Optional.of(notReadyReason).filter(reason -> !reason.isEmpty());
  }

  @Override
  public Consumer<HeartbeatReply> sending(HeartbeatRequest.Builder request) {
    boolean sentAfterStart = started;
    request.addAllProblems(problems.current(deadMounts.get())).addAllProblems(mountProblems.get());
    request.setInventoryVersion(inventoryVersion.getAsLong());
    return reply -> {
      featureLevel.raiseTo(FeatureLevel.ofWire(reply.getFeatureLevel()));

      if (sentAfterStart) {
        updateReadiness(reply.getNotReadyReason());
      }
    };
  }

  private synchronized void updateReadiness(String reason) {
    if (!notReadyReason.isEmpty()) {
      notReadyReason = reason;
      if (reason.isEmpty()) {
        LOG.info("event=rollout_ready");
      }
    }
  }
}
