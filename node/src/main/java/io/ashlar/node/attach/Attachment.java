package io.ashlar.node.attach;

import io.ashlar.block.BlockDevice;
import io.ashlar.block.BlockRequest;
import io.ashlar.codec.VolumeKey;
import io.ashlar.control.v1.ReplicaTiming;
import io.ashlar.control.v1.VolumeTiming;
import io.ashlar.control.v1.VolumeView;
import io.ashlar.env.Clock;
import io.ashlar.model.Blocks;
import io.ashlar.model.IoLimits;
import io.ashlar.model.NodeId;
import io.ashlar.model.VolumeId;
import io.ashlar.net.DataLoop;
import io.ashlar.node.agent.ControllerClient;
import io.ashlar.node.attach.KernelStall.Activity;
import io.ashlar.node.frontend.DeviceSpec;
import io.ashlar.node.loop.PerLoop;
import io.ashlar.node.metrics.NodeMetrics;
import io.ashlar.node.qos.FairDevice;
import io.ashlar.node.qos.FairScheduler;
import io.ashlar.node.qos.ThrottledDevice;
import io.ashlar.protocol.LinkTiming;
import io.ashlar.protocol.machine.CoordinatorMachine;
import io.ashlar.runtime.CoordinatorRoute;
import io.ashlar.runtime.CrossLoopDevice;
import io.ashlar.runtime.VolumeCoordinator;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One attachment generation: a device that stays, and a coordinator that is reopened for as long as
 * the volume's record attaches it here in this generation. Methods block unless they say otherwise.
 */
final class Attachment {
  private static final Logger LOG = LoggerFactory.getLogger(Attachment.class);
  private static final long SERVE_TIMEOUT_SECONDS = 100;
  private static final long FLUSH_TIMEOUT_SECONDS = 10;
  private static final long RETRY_MILLIS = 200;

  /** Longer than a request takes on a slow disk that makes progress. */
  private static final long STOPPED_NANOS = TimeUnit.SECONDS.toNanos(2);

  /** What all attachments of a node share. */
  record Context(
      NodeId node,
      DataLoop storeLoop,
      PerLoop<VolumeLoop> loops,
      FairScheduler scheduler,
      ControllerClient controller,
      NodeMetrics metrics,
      Clock clock,
      FillingPools fillingPools,
      ExecutorService workers) {
    VolumeView view(VolumeId volume) {
      return LocalView.of(controller.volume(volume.value()), node);
    }

    /** The volume's record; FAILED_PRECONDITION unless it attaches the volume to this node. */
    VolumeView attachedView(VolumeId volume) {
      VolumeView view = view(volume);
      if (view.getRestoring()
          || !view.getMembership().getAttachment().getNodeId().equals(node.value())) {
        throw Status.FAILED_PRECONDITION
            .withDescription(
                "volume %s is not attached to %s: call ControllerPublishVolume first"
                    .formatted(volume, node))
            .asRuntimeException();
      }
      return view;
    }

    /** Why the volume does not serve I/O. */
    String waitingFor(VolumeId volume) {
      VolumeLoop home = loops.lookUp(volume);
      return CompletableFuture.supplyAsync(
              () ->
                  home.coordinators()
                      .find(volume)
                      .map(it -> PowerLossNotice.of(volume, it).orElse(it.machine().waitingFor()))
                      .orElse("no coordinator"),
              home.loop())
          .join();
    }

    /** Does not block. The loop outlives the workers; the next process does what is left. */
    void inBackground(Runnable task) {
      try {
        workers.execute(task);
      } catch (RejectedExecutionException stopping) {
        LOG.info("event=left_to_the_next_process");
      }
    }
  }

  final VolumeId volume;
  final long generation;
  final AttachedDevice device;
  final SpaceWait spaceWait;

  /** The device for the NBD server, which runs on the store loop. */
  final BlockDevice exported;

  /** An earlier process created the kernel device, which may be in use. */
  final boolean deviceWaits;

  private final Context context;
  private final DataLoop loop;
  private final Coordinators coordinators;
  private final FairDevice fair;
  private final int sectorBytes;
  private final Optional<VolumeKey> key;
  private final Consumer<Attachment> whenFenced;
  private final CompletableFuture<Long> servingBytes = new CompletableFuture<>();
  private final ThrottledDevice throttled;

  /** Present if other nodes may use the volume too. It then decides where the coordinator runs. */
  private final Optional<CoordinatorRoute> route;

  private final LongConsumer whenGrown;

  private volatile boolean leaving;
  private volatile boolean stalled;

  /** From the volume's record; 0 for the default. */
  volatile int readAheadBytes;

  /** At the last sample. */
  private volatile Writeback writeback = Writeback.FLOWING;

  /** The last growth of the device that a controller waits for. Loop thread only. */
  DeviceSettings.Growth growth = DeviceSettings.Growth.NONE;

  /** The device that applies the limits now. Loop thread only. */
  private ThrottledDevice limiting;

  /** Null while no coordinator serves. Loop thread only. */
  private VolumeCoordinator coordinator;

  Attachment(
      Context context,
      VolumeView view,
      Optional<VolumeKey> key,
      boolean deviceWaits,
      Consumer<Attachment> whenFenced,
      LongConsumer whenGrown) {
    this.context = context;
    this.volume = new VolumeId(view.getVolumeId());
    VolumeLoop home = context.loops.assign(volume);
    this.loop = home.loop();
    this.coordinators = home.coordinators();
    this.generation = view.getMembership().getGeneration();
    this.sectorBytes = view.getSectorBytes() == 0 ? Blocks.BLOCK_BYTES : view.getSectorBytes();
    this.spaceWait = new SpaceWait(context.clock, loop);
    this.device = new AttachedDevice(view.getReadOnly(), sectorBytes, Optional.of(spaceWait));
    this.fair = new FairDevice(device, loop);
    this.exported =
        loop.equals(context.storeLoop) ? fair : new CrossLoopDevice(fair, loop, context.storeLoop);
    this.throttled = new ThrottledDevice(fair, this::limits, context.clock, loop);
    this.limiting = throttled;
    this.key = key;
    this.deviceWaits = deviceWaits;
    this.whenFenced = whenFenced;
    this.whenGrown = whenGrown;
    this.route =
        view.getMembership().getMultiAttachmentsCount() == 0
            ? Optional.empty()
            : Optional.of(
                coordinators.route(
                    new CoordinatorRoute.Target(volume, generation, key, deviceWaits),
                    new RouteHost()));
  }

  /** Whether a failure means that the volume is no longer attached here. */
  static boolean isOver(Exception failure) {
    return failure instanceof StatusRuntimeException call
        && (call.getStatus().getCode() == Status.Code.FAILED_PRECONDITION
            || call.getStatus().getCode() == Status.Code.NOT_FOUND);
  }

  static void pauseBeforeRetry() {
    try {
      Thread.sleep(RETRY_MILLIS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Starts a coordinator, or connects to another node's. Does not block. */
  void open() {
    loop.execute(() -> {
      if (route.isPresent()) {
        route.get().open();
      } else if (!leaving) {
        coordinators.openForAttachment(
            volume, generation, key, deviceWaits || servingBytes.isDone(), new CoordinatorEvents());
      }
    });
  }

  private IoLimits limits() {
    return coordinator == null
        ? IoLimits.NONE
        : coordinator.machine().view().orElseThrow().limits();
  }

  private final class CoordinatorEvents implements VolumeCoordinator.Listener {
    @Override
    public void serving(io.ashlar.model.VolumeView view) {
      coordinator = coordinators.find(volume).orElse(null);
      if (coordinator != null) {
        device.serve(new MeteredDevice(coordinator, context.metrics.volume(volume), context.clock));
        context.scheduler.add(fair);
      }
      servingBytes.complete(view.sizeBytes());
    }

    @Override
    public void closed(String reason) {
      coordinator = null;
      device.interrupt();
      context.scheduler.remove(fair);
      if (!leaving) {
        context.inBackground(() -> reopenOrFence(reason));
      }
    }
  }

  /** Limits and metrics apply at the coordinator, so they count the requests of all nodes once. */
  private final class RouteHost implements CoordinatorRoute.Host {
    @Override
    public void openCoordinator(boolean inUse, VolumeCoordinator.Listener listener) {
      coordinators.openForAttachment(volume, generation, key, inUse, listener);
    }

    @Override
    public void closeCoordinator(Runnable then) {
      coordinators.close(volume, then);
    }

    @Override
    public BlockDevice deviceOf(VolumeCoordinator local) {
      limiting =
          new ThrottledDevice(
              new MeteredDevice(local, context.metrics.volume(volume), context.clock),
              () -> local.machine().view().orElseThrow().limits(),
              context.clock,
              loop);
      return limiting;
    }

    @Override
    public void serving(BlockDevice next, long sizeBytes) {
      device.serve(next);
      context.scheduler.add(fair);
      if (!servingBytes.complete(sizeBytes)) {
        whenGrown.accept(sizeBytes);
      }
    }

    @Override
    public void interrupted() {
      device.cancelAndInterrupt();
      context.scheduler.remove(fair);
    }

    @Override
    public void resized(long sizeBytes) {
      whenGrown.accept(sizeBytes);
    }

    @Override
    public void revoked(String reason) {
      context.inBackground(() -> fence(reason));
    }
  }

  /** Whether the device may grow, now that this node's replica has. Loop thread only. */
  boolean replicaResized(long sizeBytes) {
    return route.map(it -> it.replicaResized(sizeBytes)).orElse(true);
  }

  /**
   * Blocks until requests up to the recorded size are accepted, so that the device may grow. False
   * after a timeout.
   */
  boolean awaitSize(long sizeBytes) {
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(SERVE_TIMEOUT_SECONDS);
    while (!CompletableFuture.supplyAsync(() -> acceptsSize(sizeBytes), loop).join()) {
      if (System.nanoTime() - deadline > 0 || Thread.currentThread().isInterrupted()) {
        return false;
      }
      pauseBeforeRetry();
    }
    return true;
  }

  /** A coordinator that opens later reads the size, and a remote one has the request resent. */
  private boolean acceptsSize(long sizeBytes) {
    route.ifPresent(it -> it.grow(sizeBytes));
    Optional<VolumeCoordinator> behind =
        coordinators.find(volume).filter(it -> it.geometry().sizeBytes() < sizeBytes);
    behind.ifPresent(VolumeCoordinator::recordMayHaveChanged);
    return behind.isEmpty();
  }

  /** Empty unless the coordinator is on another node; then "" while it is reachable. */
  Optional<String> waitingForRemote() {
    return route.flatMap(it -> CompletableFuture.supplyAsync(it::waitingForRemote, loop).join());
  }

  /** Why the volume does not serve I/O. */
  String waitingFor() {
    return waitingForRemote()
        .map(it -> it.isEmpty() ? "its coordinator on another node" : it)
        .orElseGet(() -> context.waitingFor(volume));
  }

  /** Call every second. Both callbacks run on the loop, the first only during a stall. */
  void sampleRequests(BiConsumer<VolumeId, String> onStall, Consumer<Activity> then) {
    loop.execute(() -> {
      Activity activity = activity();
      stalled = device.sampleStall(context.clock.nanos());
      writeback = writebackNow();
      if (stalled) {
        String cause =
            coordinators
                .find(volume)
                .map(it -> it.machine().waitingFor())
                .orElse("no coordinator runs on this node");
        onStall.accept(
            volume, "requests do not complete" + (cause.isEmpty() ? "" : " (" + cause + ")"));
      }
      then.accept(activity);
    });
  }

  /** Does not block. */
  Writeback writeback() {
    return writeback;
  }

  private Writeback writebackNow() {
    Optional<CoordinatorMachine> machine =
        coordinators.find(volume).map(VolumeCoordinator::machine);
    if (spaceWait.isWaiting()
        || device.oldestRequestNanos() >= STOPPED_NANOS
        || (machine.isPresent() && !machine.get().waitingFor().isEmpty())) {
      return Writeback.STOPPED;
    }
    Optional<io.ashlar.model.VolumeView> view = machine.flatMap(CoordinatorMachine::view);
    if (view.isEmpty()) {
      return Writeback.FLOWING;
    }
    if (context.fillingPools.holdReplicaOf(view.get().membership())) {
      return Writeback.POOL_FILLING;
    }
    return view.get().limits().rates().isEmpty() ? Writeback.FLOWING : Writeback.RATE_LIMITED;
  }

  /** Blocks for a moment, in case a wait for space has just ended. */
  void requireNoSpaceWait() {
    long deadline = System.nanoTime() + SpaceWait.QUIET_NANOS * 3 / 2;
    while (spaceWait.isWaiting()) {
      if (System.nanoTime() - deadline > 0 || Thread.currentThread().isInterrupted()) {
        throw Status.UNAVAILABLE
            .withDescription(
                "writes to volume %s are waiting for space in a full pool. Free space as 'ashlar status' advises, and retry"
                    .formatted(volume))
            .asRuntimeException();
      }
      pauseBeforeRetry();
    }
  }

  /** Since the last sample. */
  private Activity activity() {
    if (!throttled.isIdle() || device.waitsForSpace()) {
      return Activity.DELAYING;
    }
    return device.hasBeenIdle() ? Activity.IDLE : Activity.BUSY;
  }

  /** Whether the last sample found a stall. Does not block. */
  boolean wasStalled() {
    return stalled;
  }

  /** Does not block. */
  CompletableFuture<VolumeTiming> timing() {
    return CompletableFuture.supplyAsync(this::timingNow, loop);
  }

  private VolumeTiming timingNow() {
    VolumeTiming.Builder timing =
        VolumeTiming.newBuilder()
            .setLimitNanos(limiting.waitedNanos())
            .setFairQueueNanos(fair.waitedNanos())
            .setOldestRequestNanos(device.oldestRequestNanos());
    Optional<VolumeCoordinator> local = coordinators.find(volume);
    local.ifPresent(it -> timing.setWaitingFor(it.machine().waitingFor()));
    for (LinkTiming link : local.map(it -> it.machine().linkTimings()).orElse(List.of())) {
      timing.putReplicas(
          link.member().replica(),
          ReplicaTiming.newBuilder()
              .setRequests(link.requests())
              .setRequestNanos(link.requestNanos())
              .setRoundTripNanos(link.roundTripNanos())
              .build());
    }
    return timing.build();
  }

  /** The coordinator closed unasked: the record says whether the attachment is over. */
  private void reopenOrFence(String reason) {
    while (!leaving && !context.workers.isShutdown()) {
      try {
        if (context.attachedView(volume).getMembership().getGeneration() != generation) {
          fence("a newer attachment is recorded");
          return;
        }
        LOG.info("event=reopen volume={} reason=\"{}\"", volume, reason);
        pauseBeforeRetry();
        open();
        return;
      } catch (StatusRuntimeException e) {
        if (isOver(e)) {
          fence(e.getStatus().getDescription());
          return;
        }
        pauseBeforeRetry();
      }
    }
  }

  private void fence(String reason) {
    LOG.warn("event=fenced volume={} generation={} reason=\"{}\"", volume, generation, reason);
    context.metrics.volume(volume).fenced();
    // The callback needs the volume's lock, whose holder may be waiting for either of these.
    servingBytes.completeExceptionally(new IOException("the attachment is over: " + reason));
    loop.execute(device::end);
    leaving = true;
    whenFenced.accept(this);
  }

  /** Waits until the volume has come to serve, and describes a device of its current size. */
  DeviceSpec awaitServing(boolean readOnly) {
    long firstBytes = await(servingBytes, "does not serve yet");
    long nowBytes = CompletableFuture.supplyAsync(() -> device.geometry().sizeBytes(), loop).join();
    return new DeviceSpec(
        volume, generation, Math.max(firstBytes, nowBytes), sectorBytes, readOnly, throttled, loop);
  }

  /** The status of a flush; empty on a timeout. */
  Optional<BlockRequest.Status> flush() {
    CompletableFuture<BlockRequest.Status> flushed = new CompletableFuture<>();
    loop.execute(() -> submitFlush(flushed));
    return Optional.ofNullable(
        flushed.completeOnTimeout(null, FLUSH_TIMEOUT_SECONDS, TimeUnit.SECONDS).join());
  }

  private void submitFlush(CompletableFuture<BlockRequest.Status> flushed) {
    long session = device.openSession();
    var _ =
        flushed.whenComplete((status, failure) -> loop.execute(() -> device.endSession(session)));
    device.submit(
        session,
        new BlockRequest(
            BlockRequest.Kind.FLUSH,
            0,
            0,
            false,
            null,
            (status, data) -> flushed.complete(status)));
  }

  /** Fails all further requests and closes the coordinator. */
  void leave() {
    leaving = true;
    CompletableFuture<Void> closed = new CompletableFuture<>();
    loop.execute(() -> {
      device.end();
      Runnable done = () -> closed.complete(null);
      route.ifPresentOrElse(it -> it.close(done), () -> coordinators.close(volume, done));
    });
    await(closed, "does not close");
  }

  private <T> T await(CompletableFuture<T> event, String timeoutProblem) {
    try {
      return event.get(SERVE_TIMEOUT_SECONDS, TimeUnit.SECONDS);
    } catch (ExecutionException e) {
      throw Status.FAILED_PRECONDITION
          .withDescription(e.getCause().getMessage())
          .asRuntimeException();
    } catch (TimeoutException e) {
      throw Status.UNAVAILABLE
          .withDescription("volume %s %s: %s".formatted(volume, timeoutProblem, waitingFor()))
          .asRuntimeException();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw Status.UNAVAILABLE.withDescription("interrupted").asRuntimeException();
    }
  }
}
