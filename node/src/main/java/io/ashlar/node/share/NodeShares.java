package io.ashlar.node.share;

import io.ashlar.control.v1.ApplyShareRequest;
import io.ashlar.control.v1.GatewayPlan;
import io.ashlar.control.v1.GatewayStatus;
import io.ashlar.control.v1.ShareClient;
import io.ashlar.control.v1.ShareReport;
import io.ashlar.control.v1.ShareView;
import io.ashlar.guard.RareLog;
import io.ashlar.model.NodeId;
import io.ashlar.model.VolumeId;
import io.ashlar.node.agent.ControllerClient;
import io.ashlar.node.gateway.GatewayFiles;
import io.ashlar.node.gateway.LoopbackAddresses;
import io.ashlar.node.mount.MountTable;
import io.ashlar.node.mount.NfsClient;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.slf4j.LoggerFactory;

/**
 * The shared volumes that this node serves or mounts. It learns of one from a controller or from
 * CSI, and then polls its record until it has no part in it any more. Thread-safe.
 */
public final class NodeShares implements AutoCloseable {
  private static final RareLog rare = new RareLog(LoggerFactory.getLogger(NodeShares.class));
  private static final Duration POLL = Duration.ofSeconds(1);
  private static final Duration GATEWAY_TIMEOUT = Duration.ofSeconds(30);

  /** Where this node mounts a volume, and how. */
  public record Endpoint(String address, int port, boolean readOnly) {}

  private record Tracked(PlanFile plan, ShareServer server) {}

  private final NodeId node;
  private final GatewayFiles files;
  private final Path mountPoints;
  private final ServerMounts mounts;
  private final Function<VolumeId, ShareView> controller;
  private final Map<VolumeId, Tracked> tracked = new ConcurrentHashMap<>();
  private final ExecutorService pollers = Executors.newVirtualThreadPerTaskExecutor();

  /** Resumes the volumes of the previous daemon. */
  public NodeShares(
      NodeId node,
      Path runDir,
      Path stateDir,
      ServerMounts mounts,
      Function<VolumeId, ShareView> controller)
      throws IOException {
    this.node = node;
    this.files = new GatewayFiles(runDir.resolve("nfs"));
    this.mountPoints = stateDir.toRealPath().resolve("exports");
    this.mounts = mounts;
    this.controller = controller;
    for (VolumeId volume : files.volumes()) {
      track(volume, new PlanFile(volume, node, files, files.plan(volume)));
    }
  }

  public boolean contains(VolumeId volume) {
    return tracked.containsKey(volume);
  }

  /** Blocks until the gateway listens for the volume. */
  public Endpoint endpoint(VolumeId volume) throws IOException {
    PlanFile plan = currentPlan(volume);
    ShareClient client =
        plan.client()
            .orElseThrow(() ->
                Status.FAILED_PRECONDITION
                    .withDescription("volume " + volume + " is not published on node " + node)
                    .asRuntimeException());
    if (!plan.await(
        GATEWAY_TIMEOUT,
        status ->
            status.filter(it -> plan.isApplied(it) && it.getProblem().isEmpty()).isPresent())) {
      throw Status.UNAVAILABLE
          .withDescription(
              plan.status()
                  .map(GatewayStatus::getProblem)
                  .filter(it -> !it.isEmpty())
                  .orElse(plan.gatewayMissing()))
          .asRuntimeException();
    }
    return new Endpoint(
        plan.get().getLocalAddress(), LoopbackAddresses.MOUNT_PORT, client.getReadOnly());
  }

  /** Why this node's mount of the volume cannot work now. Does not touch the mount. */
  public Optional<String> problem(VolumeId volume) throws IOException {
    Tracked share = tracked.get(volume);
    if (share == null || share.plan().client().isEmpty()) {
      return Optional.of("the volume is not published on this node");
    }
    if (share.plan().status().isEmpty()) {
      return Optional.of(share.plan().gatewayMissing());
    }
    return Optional.of("I/O waits for the NFS server to start")
        .filter(_ -> share.plan().get().getShare().getServerAddress().isEmpty());
  }

  /** As last heard; 0 if unknown. */
  public long sizeBytes(VolumeId volume) {
    Tracked share = tracked.get(volume);
    return share == null ? 0 : share.plan().get().getShare().getSizeBytes();
  }

  ShareReport apply(ApplyShareRequest request) throws IOException {
    ShareServer server = update(request.getShare()).server();
    if (request.getReconcile()) {
      server.reconcile(request.getSecretsMap());
    }
    return server.report();
  }

  private synchronized Tracked update(ShareView view) throws IOException {
    VolumeId volume = new VolumeId(view.getVolumeId());
    if (!contains(volume)) {
      Set<String> taken =
          tracked.values().stream()
              .map(it -> it.plan().get().getLocalAddress())
              .collect(Collectors.toSet());
      track(
          volume,
          new PlanFile(
              volume,
              node,
              files,
              GatewayPlan.newBuilder()
                  .setLocalAddress(LoopbackAddresses.ofVolume(volume, taken))
                  .build()));
    }
    Tracked share = tracked.get(volume);
    share.plan().update(view);
    return share;
  }

  /** The last one while no controller responds, so that a further pod can use a staged volume. */
  private PlanFile currentPlan(VolumeId volume) throws IOException {
    try {
      return update(controller.apply(volume)).plan();
    } catch (StatusRuntimeException failed) {
      Tracked known = tracked.get(volume);
      if (known == null || !ControllerClient.isSilence(failed.getStatus())) {
        throw failed;
      }
      return known.plan();
    }
  }

  private void track(VolumeId volume, PlanFile plan) throws IOException {
    Path mountPoint = mountPoints.resolve(volume.value());
    boolean mayBeMounted = MountTable.read().isMounted(mountPoint) || Files.exists(mountPoint);
    Tracked share =
        new Tracked(plan, new ShareServer(volume, plan, mounts, mountPoint, mayBeMounted));
    tracked.put(volume, share);
    pollers.execute(() -> poll(volume, share));
  }

  private void poll(VolumeId volume, Tracked share) {
    while (!pollers.isShutdown()) {
      try {
        share.plan().update(fetch(volume, share.plan().get().getShare()));
        if (!share.plan().isServer()) {
          share.server().reconcile(Map.of());
        }
        if (forgetIfUnused(volume, share)) {
          return;
        }
      } catch (IOException | RuntimeException failed) {
        rare.warn(
            "poll",
            "event=share_not_refreshed volume={} reason=\"{}\"",
            volume,
            failed.getMessage());
      }
      LockSupport.parkNanos(POLL.toNanos());
    }
  }

  private ShareView fetch(VolumeId volume, ShareView last) {
    try {
      return controller.apply(volume);
    } catch (StatusRuntimeException failed) {
      if (failed.getStatus().getCode() != Status.Code.NOT_FOUND) {
        throw failed;
      }
      return last.toBuilder().clearClients().clearServerNode().clearServerAddress().build();
    }
  }

  private synchronized boolean forgetIfUnused(VolumeId volume, Tracked share) throws IOException {
    if (share.plan().client().isPresent()
        || !share.server().isStopped()
        || NfsClient.uses(share.plan().get().getLocalAddress())) {
      return false;
    }
    files.deletePlan(volume);
    tracked.remove(volume);
    return true;
  }

  /** Servers and mounts keep running. */
  @Override
  public void close() {
    pollers.shutdownNow();
  }
}
