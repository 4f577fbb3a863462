package io.ashlar.node.share;

import io.ashlar.control.v1.GatewayPlan;
import io.ashlar.control.v1.GatewayStatus;
import io.ashlar.control.v1.ShareClient;
import io.ashlar.control.v1.ShareView;
import io.ashlar.model.NodeId;
import io.ashlar.model.VolumeId;
import io.ashlar.node.gateway.GatewayFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;

/** One volume's instructions to the gateway. Thread-safe. */
final class PlanFile {
  private static final Duration POLL = Duration.ofMillis(50);

  private final VolumeId volume;
  private final String node;
  private final GatewayFiles files;
  private volatile GatewayPlan plan;

  PlanFile(VolumeId volume, NodeId node, GatewayFiles files, GatewayPlan plan) {
    this.volume = volume;
    this.node = node.value();
    this.files = files;
    this.plan = plan;
  }

  GatewayPlan get() {
    return plan;
  }

  boolean isServer() {
    return plan.getShare().getServerNode().equals(node);
  }

  Optional<ShareClient> client() {
    return plan.getShare().getClientsList().stream()
        .filter(it -> it.getNode().equals(node))
        .findFirst();
  }

  /** Ignores an outdated view. An export ends with the attachment that it was mounted under. */
  synchronized void update(ShareView share) throws IOException {
    if (share.getRevision() >= plan.getShare().getRevision()) {
      GatewayPlan.Builder next = plan.toBuilder().setShare(share);
      write(isCurrent(share) && share.getServerNode().equals(node) ? next : next.clearMountPoint());
    }
  }

  /** Has no effect if the server was moved while the volume was being mounted. */
  synchronized void export(ShareView mountedUnder, Path path, long sizeBytes) throws IOException {
    if (isServer() && isCurrent(mountedUnder)) {
      write(plan.toBuilder().setMountPoint(path.toString()).setFileSystemBytes(sizeBytes));
    }
  }

  synchronized void unexport() throws IOException {
    write(plan.toBuilder().clearMountPoint());
  }

  private boolean isCurrent(ShareView share) {
    return share.getGeneration() == plan.getShare().getGeneration();
  }

  private void write(GatewayPlan.Builder builder) throws IOException {
    GatewayPlan next = builder.build();
    if (!next.equals(plan)) {
      files.write(volume, next);
      plan = next;
    }
  }

  /** Empty if the gateway is not running, and therefore has no server and no connection. */
  Optional<GatewayStatus> status() throws IOException {
    return files.isGatewayRunning() ? Optional.of(files.status(volume)) : Optional.empty();
  }

  boolean isApplied(GatewayStatus status) {
    return status.getApplied().equals(plan);
  }

  /** Waits for a condition on {@link #status}; false after the timeout. */
  boolean await(Duration timeout, Predicate<Optional<GatewayStatus>> condition) throws IOException {
    long deadline = System.nanoTime() + timeout.toNanos();
    while (!condition.test(status())) {
      if (System.nanoTime() - deadline > 0 || Thread.currentThread().isInterrupted()) {
        return false;
      }
      LockSupport.parkNanos(POLL.toNanos());
    }
    return true;
  }

  String gatewayMissing() {
    return "the NFS gateway is not running on node "
        + node
        + ": check its ashlar-nfs-gateway pod or service";
  }
}
