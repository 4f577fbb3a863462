package io.ashlar.node.csi;

import com.google.protobuf.Message;
import io.ashlar.csi.v1.NodeExpandVolumeRequest;
import io.ashlar.csi.v1.NodeExpandVolumeResponse;
import io.ashlar.csi.v1.NodeGetCapabilitiesRequest;
import io.ashlar.csi.v1.NodeGetCapabilitiesResponse;
import io.ashlar.csi.v1.NodeGetInfoRequest;
import io.ashlar.csi.v1.NodeGetInfoResponse;
import io.ashlar.csi.v1.NodeGetStorageHealthRequest;
import io.ashlar.csi.v1.NodeGetStorageHealthResponse;
import io.ashlar.csi.v1.NodeGetVolumeHealthRequest;
import io.ashlar.csi.v1.NodeGetVolumeHealthResponse;
import io.ashlar.csi.v1.NodeGetVolumeStatsRequest;
import io.ashlar.csi.v1.NodeGetVolumeStatsResponse;
import io.ashlar.csi.v1.NodeGrpc;
import io.ashlar.csi.v1.NodePublishVolumeRequest;
import io.ashlar.csi.v1.NodePublishVolumeResponse;
import io.ashlar.csi.v1.NodeServiceCapability;
import io.ashlar.csi.v1.NodeServiceCapability.RPC;
import io.ashlar.csi.v1.NodeStageVolumeRequest;
import io.ashlar.csi.v1.NodeStageVolumeResponse;
import io.ashlar.csi.v1.NodeUnpublishVolumeRequest;
import io.ashlar.csi.v1.NodeUnpublishVolumeResponse;
import io.ashlar.csi.v1.NodeUnstageVolumeRequest;
import io.ashlar.csi.v1.NodeUnstageVolumeResponse;
import io.ashlar.csi.v1.Topology;
import io.ashlar.csi.v1.VolumeHealth;
import io.ashlar.labels.NodeLabel;
import io.ashlar.model.VolumeId;
import io.ashlar.node.attach.VolumeAttacher;
import io.ashlar.node.mount.FileSystems;
import io.ashlar.node.mount.MountTable;
import io.ashlar.node.mount.Mounter;
import io.ashlar.node.share.ServerMounts;
import io.grpc.BindableService;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * CSI Node. Each method checks the fields, then runs or joins the operation; failures are thrown
 * and mapped by the server's interceptor with {@link StatusMapper}.
 */
public final class NodeService extends NodeGrpc.NodeImplBase implements AutoCloseable {
  private static final Duration MOUNT_LIMIT = Duration.ofSeconds(90);
  private static final Duration TOOL_LIMIT = Duration.ofMinutes(10);

  private static final List<RPC.Type> CAPABILITIES =
      List.of(
          RPC.Type.STAGE_UNSTAGE_VOLUME,
          RPC.Type.GET_VOLUME_STATS,
          RPC.Type.EXPAND_VOLUME,
          RPC.Type.SINGLE_NODE_MULTI_WRITER);
  private static final List<RPC.Type> HEALTH_CAPABILITIES =
      List.of(RPC.Type.VOLUME_CONDITION, RPC.Type.GET_VOLUME_HEALTH);

  final MountFailures failures = new MountFailures(System::currentTimeMillis);

  private final CsiNodeOptions options;
  private final StageRecords records;
  private final Staging staging;
  private final Publishing publishing;
  private final Measuring measuring;
  private final VolumeTasks tasks;
  private final MountMonitor monitor;
  private final NodeVolumeHealth health;
  private final Thread sweeper;
  private final Thread trimmer;
  private final PageCacheService pageCache;
  private final FileSystemStatsService fileSystemStats;
  private final RepairService repairs;
  private final ServerMounts serverMounts;
  private final FileSystemCheck fileSystemCheck;
  private final Thread grower;
  private final Thread remounter;
  private volatile Optional<Supplier<NodeGetStorageHealthResponse>> storageHealth =
      Optional.empty();

  public NodeService(CsiNodeOptions options, VolumeAttacher attacher) {
    NodeMounts mounts = new NodeMounts(options.deviceDir());
    Mounter mounter = new Mounter(MOUNT_LIMIT);
    FileSystems fileSystems = new FileSystems(TOOL_LIMIT);
    MountInspector inspector = new MountInspector(attacher, mounts);
    this.records = new StageRecords(options.deviceDir());
    this.options = options;
    this.staging =
        new Staging(attacher, mounts, mounter, fileSystems, options.fileSystem(), failures);
    this.publishing =
        new Publishing(
            attacher, mounts, mounter, options.fileSystem(), staging, inspector, records);
    this.monitor = new MountMonitor(mounts, inspector, records);
    this.health = new NodeVolumeHealth(attacher, mounts, monitor, records, failures);
    this.measuring = new Measuring(attacher, mounts, fileSystems, inspector, health);
    this.tasks = new VolumeTasks(options.longestWait(), health::powerLossWait);
    this.sweeper =
        Thread.ofPlatform()
            .name("stage-record-sweeper")
            .daemon()
            .start(new StageRecordSweeper(options.node(), attacher, mounts, records, tasks));
    this.trimmer =
        Thread.ofPlatform()
            .name("periodic-trim")
            .daemon()
            .start(new PeriodicTrim(attacher, mounts, tasks));
    this.fileSystemCheck = new FileSystemCheck(attacher, mounts, mounter, fileSystems);
    this.pageCache = new PageCacheService(attacher, mounts, tasks);
    this.fileSystemStats = new FileSystemStatsService(attacher, mounts);
    this.serverMounts = new ExportStaging(attacher, staging, measuring, monitor, tasks, failures);
    this.repairs = new RepairService(staging, tasks, failures);
    FileSystemGrowth growth = new FileSystemGrowth(attacher, mounts, this::queueExpansion);
    this.grower =
        new PeriodicStep("file-system-growth", Duration.ofSeconds(2), growth::step).thread();
    SynchronousMounts synchronous =
        new SynchronousMounts(attacher, mounts, mounter, records, tasks);
    this.remounter =
        new PeriodicStep("synchronous-mounts", Duration.ofSeconds(1), synchronous::step).thread();
    remounter.start();
    monitor.start();
  }

  /** For a node without a kubelet, which would call NodeExpandVolume. */
  public void growFileSystemsWithTheirDevices() {
    grower.start();
  }

  private CompletableFuture<?> queueExpansion(NodeExpandVolumeRequest request) {
    VolumeId volume = Requests.existing(request.getVolumeId());
    return tasks.enqueue(volume.value(), request, () -> expandIfMounted(volume, request));
  }

  /** An unstage may have overtaken the request, which is then no failure to report. */
  private Object expandIfMounted(VolumeId volume, NodeExpandVolumeRequest request)
      throws IOException {
    if (MountTable.read().at(Path.of(request.getVolumePath())).isEmpty()) {
      return NodeExpandVolumeResponse.getDefaultInstance();
    }
    return failures.expanding(volume, () -> measuring.expand(request));
  }

  /** Enables NodeGetStorageHealth. The source must not block. */
  public void reportStorageHealth(Supplier<NodeGetStorageHealthResponse> source) {
    storageHealth = Optional.of(source);
  }

  /** For the shared volumes that this node serves. */
  public ServerMounts serverMounts() {
    return serverMounts;
  }

  /** For restore drills. Returns the errors that were found, or empty. Blocks. */
  public String checkFileSystem(VolumeId volume, String fsType, Map<String, String> secrets)
      throws IOException {
    return fileSystemCheck.run(volume, fsType, secrets);
  }

  /** For the server that the controller calls. */
  public BindableService pageCacheService() {
    return pageCache;
  }

  /** For the same server. */
  public BindableService fileSystemStatsService() {
    return fileSystemStats;
  }

  /** For the same server. */
  public BindableService repairService() {
    return repairs;
  }

  /**
   * The volumes of which a published target is permanently broken, so that its pod must be
   * restarted, each with a reason. Stalled, resuming and deliberately read-only volumes are not
   * listed. Never blocks; a fault shows within a few seconds.
   */
  public Map<VolumeId, String> deadMounts() {
    return monitor.deadTargets();
  }

  /** Blocks until no volume is staged. Returns false if some still are after the timeout. */
  public boolean awaitUnstaged(Duration timeout) {
    return UnstageWait.await(records, timeout);
  }

  /** Runs or joins the operation and answers. */
  private <T extends Message> void answer(
      String volumeId,
      Message request,
      Class<T> type,
      StreamObserver<T> observer,
      VolumeTasks.Task<T> task) {
    try {
      observer.onNext(tasks.run(volumeId, request, type, task));
      observer.onCompleted();
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  private void mounting(String volumeId, Map<String, String> secrets, MountFailures.Attempt attempt)
      throws IOException {
    VolumeId volume = Requests.existing(volumeId);
    failures.mounting(volume, secrets, attempt);
    monitor.changed(volume);
  }

  @Override
  public void nodeStageVolume(
      NodeStageVolumeRequest request, StreamObserver<NodeStageVolumeResponse> observer) {
    Requests.requireVolumeId(request.getVolumeId());
    Requests.requirePath("staging_target_path", request.getStagingTargetPath());
    Requests.requireCapability(request.hasVolumeCapability(), request.getVolumeCapability());
    answer(
        request.getVolumeId(),
        request.toBuilder().clearSecrets().build(),
        NodeStageVolumeResponse.class,
        observer,
        () -> {
          mounting(request.getVolumeId(), request.getSecretsMap(), () -> staging.stage(request));
          return NodeStageVolumeResponse.getDefaultInstance();
        });
  }

  @Override
  public void nodeUnstageVolume(
      NodeUnstageVolumeRequest request, StreamObserver<NodeUnstageVolumeResponse> observer) {
    Requests.requireVolumeId(request.getVolumeId());
    Requests.requirePath("staging_target_path", request.getStagingTargetPath());
    answer(
        request.getVolumeId(),
        request,
        NodeUnstageVolumeResponse.class,
        observer,
        () -> {
          failures.unmounting(request.getVolumeId(), () -> staging.unstage(request));
          Requests.volumeId(request.getVolumeId()).ifPresent(monitor::changed);
          return NodeUnstageVolumeResponse.getDefaultInstance();
        });
  }

  @Override
  public void nodePublishVolume(
      NodePublishVolumeRequest request, StreamObserver<NodePublishVolumeResponse> observer) {
    Requests.requireVolumeId(request.getVolumeId());
    Requests.requirePath("target_path", request.getTargetPath());
    Requests.requireCapability(request.hasVolumeCapability(), request.getVolumeCapability());
    answer(
        request.getVolumeId(),
        request.toBuilder().clearSecrets().build(),
        NodePublishVolumeResponse.class,
        observer,
        () -> {
          mounting(
              request.getVolumeId(), request.getSecretsMap(), () -> publishing.publish(request));
          return NodePublishVolumeResponse.getDefaultInstance();
        });
  }

  @Override
  public void nodeUnpublishVolume(
      NodeUnpublishVolumeRequest request, StreamObserver<NodeUnpublishVolumeResponse> observer) {
    Requests.requireVolumeId(request.getVolumeId());
    Requests.requirePath("target_path", request.getTargetPath());
    answer(
        request.getVolumeId(),
        request,
        NodeUnpublishVolumeResponse.class,
        observer,
        () -> {
          failures.unmounting(request.getVolumeId(), () -> publishing.unpublish(request));
          Requests.volumeId(request.getVolumeId()).ifPresent(monitor::changed);
          return NodeUnpublishVolumeResponse.getDefaultInstance();
        });
  }

  @Override
  public void nodeGetVolumeStats(
      NodeGetVolumeStatsRequest request, StreamObserver<NodeGetVolumeStatsResponse> observer) {
    Requests.requireVolumeId(request.getVolumeId());
    Requests.requirePath("volume_path", request.getVolumePath());
    answer(
        request.getVolumeId(),
        request,
        NodeGetVolumeStatsResponse.class,
        observer,
        () -> measuring.stats(request));
  }

  /** Not queued behind the volume's operations: it has to respond while one of them hangs. */
  @Override
  public void nodeGetVolumeHealth(
      NodeGetVolumeHealthRequest request, StreamObserver<NodeGetVolumeHealthResponse> observer) {
    Requests.requireVolumeId(request.getVolumeId());
    Optional<Path> target =
        Requests.optionalPath("volume_publish_path", request.getVolumePublishPath());
    var _ = Requests.optionalPath("staging_target_path", request.getStagingTargetPath());
    try {
      VolumeHealth found = health.of(Requests.existing(request.getVolumeId()), target);
      observer.onNext(NodeGetVolumeHealthResponse.newBuilder().setVolumeHealth(found).build());
      observer.onCompleted();
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  @Override
  public void nodeExpandVolume(
      NodeExpandVolumeRequest request, StreamObserver<NodeExpandVolumeResponse> observer) {
    Requests.requireVolumeId(request.getVolumeId());
    Requests.requirePath("volume_path", request.getVolumePath());
    answer(
        request.getVolumeId(),
        request.toBuilder().clearSecrets().build(),
        NodeExpandVolumeResponse.class,
        observer,
        () ->
            failures.expanding(
                Requests.existing(request.getVolumeId()), () -> measuring.expand(request)));
  }

  @Override
  public void nodeGetStorageHealth(
      NodeGetStorageHealthRequest request, StreamObserver<NodeGetStorageHealthResponse> observer) {
    if (storageHealth.isEmpty()) {
      super.nodeGetStorageHealth(request, observer);
      return;
    }
    observer.onNext(storageHealth.get().get());
    observer.onCompleted();
  }

  @Override
  public void nodeGetCapabilities(
      NodeGetCapabilitiesRequest request, StreamObserver<NodeGetCapabilitiesResponse> observer) {
    NodeGetCapabilitiesResponse.Builder response = NodeGetCapabilitiesResponse.newBuilder();
    List<RPC.Type> types = new ArrayList<>(CAPABILITIES);
    if (health.isSupported()) {
      types.addAll(HEALTH_CAPABILITIES);
    }
    if (storageHealth.isPresent()) {
      types.add(RPC.Type.GET_STORAGE_HEALTH);
    }
    types.forEach(type ->
        response.addCapabilities(
            NodeServiceCapability.newBuilder().setRpc(RPC.newBuilder().setType(type))));
    observer.onNext(response.build());
    observer.onCompleted();
  }

  @Override
  public void nodeGetInfo(
      NodeGetInfoRequest request, StreamObserver<NodeGetInfoResponse> observer) {
    observer.onNext(
        NodeGetInfoResponse.newBuilder()
            .setNodeId(options.node().value())
            .setMaxVolumesPerNode(options.maxVolumes())
            .setAccessibleTopology(
                Topology.newBuilder()
                    .putAllSegments(options.topology())
                    .putSegments(CsiNodeOptions.NODE_KEY, NodeLabel.of(options.node().value())))
            .build());
    observer.onCompleted();
  }

  @Override
  public void close() {
    sweeper.interrupt();
    trimmer.interrupt();
    grower.interrupt();
    remounter.interrupt();
    monitor.close();
    tasks.close();
    ToolDrain.await(tasks);
  }
}
