package io.ashlar.node.share;

import io.ashlar.control.v1.GatewayPlan;
import io.ashlar.control.v1.GatewayStatus;
import io.ashlar.control.v1.ShareReport;
import io.ashlar.control.v1.ShareView;
import io.ashlar.model.VolumeId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts, repairs, expands and stops this node's export of one volume, in the background. */
final class ShareServer {
  private static final Logger log = LoggerFactory.getLogger(ShareServer.class);
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration APPLY_TIMEOUT = Duration.ofSeconds(1);

  private final VolumeId volume;
  private final PlanFile plan;
  private final ServerMounts mounts;

  /** Exists from before the device is attached until after it is detached. */
  private final Path mountPoint;

  private final AtomicBoolean busy = new AtomicBoolean();
  private volatile boolean mayBeMounted;
  private volatile String problem = "";

  ShareServer(
      VolumeId volume, PlanFile plan, ServerMounts mounts, Path mountPoint, boolean mayBeMounted) {
    this.volume = volume;
    this.plan = plan;
    this.mounts = mounts;
    this.mountPoint = mountPoint;
    this.mayBeMounted = mayBeMounted;
  }

  boolean isStopped() {
    return !plan.isServer() && !busy.get() && !mayBeMounted;
  }

  /** Does nothing while an earlier call is at work; callers repeat it. */
  void reconcile(Map<String, String> secrets) {
    if (isStopped() || !busy.compareAndSet(false, true)) {
      return;
    }
    Thread.ofPlatform()
        .name("share-server")
        .daemon()
        .start(() -> {
          try {
            converge(secrets);
            problem = "";
          } catch (IOException | RuntimeException failed) {
            String reason = Objects.requireNonNullElse(failed.getMessage(), failed.toString());
            if (!reason.equals(problem)) {
              log.warn("event=export_failed volume={} reason=\"{}\"", volume, reason);
            }
            problem = reason;
          } finally {
            busy.set(false);
          }
        });
  }

  private void converge(Map<String, String> secrets) throws IOException {
    GatewayPlan current = plan.get();
    if (!plan.isServer()) {
      stop();
    } else if (current.getMountPoint().isEmpty() || !mounts.isHealthy(volume, mountPoint)) {
      restart(current.getShare(), secrets);
    } else if (current.getFileSystemBytes() < current.getShare().getSizeBytes()) {
      OptionalLong expanded = mounts.expand(volume, mountPoint);
      if (expanded.isPresent()) {
        plan.export(current.getShare(), mountPoint, expanded.getAsLong());
      } else {
        restart(current.getShare(), secrets);
      }
    }
  }

  /** A new mount always gets a new server, whose write verifier makes clients resend. */
  private void restart(ShareView share, Map<String, String> secrets) throws IOException {
    stop();
    Files.createDirectories(
        mountPoint,
        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    mayBeMounted = true;
    plan.export(share, mountPoint, mounts.mount(share, mountPoint, secrets));
  }

  private void stop() throws IOException {
    plan.unexport();
    if (!mayBeMounted) {
      return;
    }
    if (!plan.await(
        STOP_TIMEOUT,
        status -> status.map(it -> plan.isApplied(it) && !it.getRunning()).orElse(true))) {
      throw new IOException("ganesha.nfsd has not exited; the volume may be stalled");
    }
    mounts.unmount(volume, mountPoint);
    Files.deleteIfExists(mountPoint);
    mayBeMounted = false;
  }

  ShareReport report() throws IOException {
    boolean enforced =
        plan.await(APPLY_TIMEOUT, status -> status.map(plan::isApplied).orElse(true));
    GatewayPlan current = plan.get();
    GatewayStatus gateway =
        plan.status().orElse(GatewayStatus.newBuilder().setProblem(plan.gatewayMissing()).build());
    ShareReport.Builder report =
        ShareReport.newBuilder()
            .setClientsEnforced(enforced)
            .setGatewayAddress(gateway.getAddress())
            .setFileSystemBytes(current.getFileSystemBytes())
            .setProblem(problem.isEmpty() ? gateway.getProblem() : problem);
    if (isStopped()) {
      report.setState(ShareReport.State.STOPPED);
    } else if (gateway.getServing() && !current.getMountPoint().isEmpty()) {
      report.setState(ShareReport.State.SERVING);
    } else if (!report.getProblem().isEmpty()) {
      report.setState(ShareReport.State.FAILED);
    }
    return report.build();
  }
}
