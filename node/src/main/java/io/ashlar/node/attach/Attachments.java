package io.ashlar.node.attach;

import io.ashlar.block.BlockRequest;
import io.ashlar.codec.VolumeKey;
import io.ashlar.control.v1.VolumeTiming;
import io.ashlar.control.v1.VolumeView;
import io.ashlar.guard.RareLog;
import io.ashlar.keys.KeyException;
import io.ashlar.model.NodeId;
import io.ashlar.model.VolumeId;
import io.ashlar.net.DataLoop;
import io.ashlar.node.agent.ControllerClient;
import io.ashlar.node.frontend.DeviceSpec;
import io.ashlar.node.frontend.ExposedDevice;
import io.ashlar.node.frontend.FrontEnd;
import io.ashlar.node.frontend.fuse.DeviceBusyException;
import io.ashlar.node.frontend.fuse.FuseVolume;
import io.ashlar.node.frontend.nbd.Exports;
import io.ashlar.node.loop.PerLoop;
import io.ashlar.node.metrics.NodeMetrics;
import io.ashlar.node.qos.FairScheduler;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The volumes attached to this node, each an {@link Attachment} with a kernel device. They are
 * noted in the state directory, so that a restarted daemon resumes them.
 *
 * <p>Work that may block runs on platform threads, one volume's after the other; devices and
 * coordinators are touched on their volume's loop only.
 */
public final class Attachments implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Attachments.class);
  private static final RareLog RARE = new RareLog(LOG);

  private final Attachment.Context context;
  private final FrontEnd frontEnd;
  private final AttachmentNotes notes;
  private final AttachmentKeys keys;
  private final StallWatch stalls;
  private final PageCacheTuner pageCache;
  private final DeviceSettings settings;

  private final ExecutorService work =
      Executors.newCachedThreadPool(
          task -> Thread.ofPlatform().name("attach").daemon().unstarted(task));
  private final Map<VolumeId, Attachment> attached = new ConcurrentHashMap<>();
  private final Map<VolumeId, Object> locks = new ConcurrentHashMap<>();

  /** Volumes whose device may have survived the previous daemon and is not taken over yet. */
  private final Set<VolumeId> resuming = ConcurrentHashMap.newKeySet();

  public Attachments(
      NodeId node,
      DataLoop storeLoop,
      PerLoop<VolumeLoop> loops,
      FairScheduler scheduler,
      ControllerClient controller,
      FrontEnd frontEnd,
      AttachmentNotes notes,
      AttachmentKeys keys,
      NodeMetrics metrics,
      FillingPools fillingPools,
      io.ashlar.env.Clock clock) {
    this.context =
        new Attachment.Context(
            node, storeLoop, loops, scheduler, controller, metrics, clock, fillingPools, work);
    this.frontEnd = frontEnd;
    this.notes = notes;
    this.keys = keys;
    this.pageCache = new PageCacheTuner(attached, this::findDevice);
    this.stalls = new StallWatch(context, frontEnd, attached, resuming, pageCache);
    this.settings =
        new DeviceSettings(context, frontEnd, pageCache, attached, this::lock, this::findDevice);
  }

  /**
   * Takes up again what an earlier process had attached; in the background, until it is clear.
   * Blocks until all of it is there, but no longer than this.
   */
  public void resume(Duration patience) throws IOException, InterruptedException {
    List<VolumeId> noted = notes.all();
    resuming.addAll(noted);
    CountDownLatch unclear = new CountDownLatch(noted.size());
    for (VolumeId volume : noted) {
      work.execute(() -> {
        resumeOne(volume);
        unclear.countDown();
      });
    }
    work.execute(this::sweepDeadDevices);
    if (!unclear.await(patience.toMillis(), TimeUnit.MILLISECONDS)) {
      LOG.warn("event=resuming_goes_on volumes={} of={}", unclear.getCount(), noted.size());
    }
  }

  /** Until they are swept, their requests wait instead of failing. */
  private void sweepDeadDevices() {
    while (!work.isShutdown()) {
      try {
        for (VolumeId volume : frontEnd.volumesToSweep()) {
          synchronized (lock(volume)) {
            frontEnd.sweep(volume);
          }
        }
        return;
      } catch (IOException e) {
        RARE.warn("sweep", "event=dead_devices_left reason=\"{}\"", e.getMessage());
        Attachment.pauseBeforeRetry();
      }
    }
  }

  private void resumeOne(VolumeId volume) {
    while (!work.isShutdown()) {
      try {
        attachIfNoted(volume);
        resuming.remove(volume);
        return;
      } catch (DeviceBusyException e) {
        // An unstage was interrupted. The device is served, and the next CSI call revokes it.
        LOG.info("event=device_closing volume={} reason=\"{}\"", volume, e.getMessage());
        resuming.remove(volume);
        return;
      } catch (KeyException e) {
        // The key died with the device holder. Only a CSI call with secrets brings it back.
        LOG.warn("event=attachment_locked volume={} reason=\"{}\"", volume, e.getMessage());
        cleanUpUnlessAttached(volume);
        openForMaintenance(volume);
        return;
      } catch (StatusRuntimeException | IOException e) {
        if (Attachment.isOver(e)) {
          LOG.info("event=attachment_over volume={} reason=\"{}\"", volume, e.getMessage());
          cleanUpUnlessAttached(volume);
          return;
        }
        LOG.warn("event=attachment_waits volume={} reason=\"{}\"", volume, e.getMessage());
        Attachment.pauseBeforeRetry();
      }
    }
  }

  /**
   * Snapshots, resyncs and the recovery from a power loss need a coordinator but no key, and only
   * the attached node may run one.
   */
  private void openForMaintenance(VolumeId volume) {
    VolumeLoop home = context.loops().assign(volume);
    home.loop().execute(() -> home.coordinators().openForRepair(volume));
  }

  /** It may have been detached since the notes were read. */
  private void attachIfNoted(VolumeId volume) throws IOException {
    synchronized (lock(volume)) {
      if (notes.has(volume)) {
        removeDeviceIfLost(volume);
        var _ = attach(volume, Map.of(), false);
      }
    }
  }

  /** A lost device is dead, whether or not controller and replicas respond. */
  private void removeDeviceIfLost(VolumeId volume) throws IOException {
    if (resuming.contains(volume)
        && frontEnd.find(volume).isEmpty()
        && frontEnd.generations(volume).isEmpty()) {
      LOG.warn(
          "event=device_lost volume={} reason=\"neither the kernel nor the device holder has it\"",
          volume);
      frontEnd.detach(volume);
      resuming.remove(volume);
    }
  }

  private void cleanUpUnlessAttached(VolumeId volume) {
    synchronized (lock(volume)) {
      if (!attached.containsKey(volume)) {
        cleanUp(volume);
      }
    }
  }

  /** A device of an attachment that is over answers errors, and goes when nobody has it open. */
  private void cleanUp(VolumeId volume) {
    resuming.remove(volume);
    try {
      frontEnd.abandon(volume);
      frontEnd.detach(volume);
      keys.forget(volume);
      notes.remove(volume);
    } catch (IOException e) {
      LOG.warn("event=device_left volume={} reason=\"{}\"", volume, e.getMessage());
    }
  }

  /**
   * Attaches a volume, or finds it attached; blocks until its device can be used.
   *
   * @param forReplay a newly created device is writable even if the attachment is not
   * @throws StatusRuntimeException FAILED_PRECONDITION if the record does not attach it here, or as
   *     the controller says; UNAVAILABLE if it does not come to serve in time, or has too few
   *     copies for a device
   * @throws KeyException if it is encrypted and there is no right key; nothing has changed then
   * @throws IOException if the device cannot be made
   */
  ExposedDevice attach(VolumeId volume, Map<String, String> secrets, boolean forReplay)
      throws IOException {
    synchronized (lock(volume)) {
      Optional<Status> quarantine =
          context.loops().lookUp(volume).coordinators().quarantine(volume);
      if (quarantine.isPresent()) {
        throw quarantine.get().asRuntimeException();
      }
      VolumeView view = context.attachedView(volume);
      long generation = view.getMembership().getGeneration();
      Attachment current = attached.get(volume);
      if (current == null || current.generation != generation) {
        Optional<VolumeKey> key = keys.unlock(view, secrets);
        if (current != null) {
          current.leave();
        }
        boolean deviceWaits = frontEnd.generations(volume).contains(generation);
        current =
            new Attachment(
                context,
                view,
                key,
                deviceWaits,
                this::fenced,
                bytes -> settings.growInBackground(volume, bytes));
        notes.add(volume); // may fail: what is in the map has a coordinator
        attached.put(volume, current);
        current.open();
      }
      DeviceSpec spec = current.awaitServing(view.getReadOnly() && !forReplay);
      boolean takesOver = current.deviceWaits && resuming.contains(volume);
      if (!takesOver && findDevice(volume).isEmpty()) {
        // The kernel flushes a new device too, but cannot say what it waits for.
        requireAnswer(volume);
      }
      ExposedDevice device = frontEnd.attach(spec);
      resuming.remove(volume);
      current.readAheadBytes = view.getReadAheadBytes();
      pageCache.tune(volume);
      return device;
    }
  }

  /** Attaches a volume on a node whose front-end is FUSE. {@link LocalAttacher} works with any. */
  public FuseVolume attach(VolumeId volume, Map<String, String> secrets) throws IOException {
    return (FuseVolume) attach(volume, secrets, false);
  }

  VolumeView view(VolumeId volume) {
    return context.view(volume);
  }

  private String waitingFor(VolumeId volume) {
    return Optional.ofNullable(attached.get(volume))
        .map(Attachment::waitingFor)
        .orElseGet(() -> context.waitingFor(volume));
  }

  /** See {@link Attachment#waitingForRemote}. */
  Optional<String> waitingForRemote(VolumeId volume) {
    return Optional.ofNullable(attached.get(volume)).flatMap(Attachment::waitingForRemote);
  }

  private void fenced(Attachment current) {
    synchronized (lock(current.volume)) {
      if (attached.remove(
          current.volume, current)) { // else the device is the next attachment's by now
        cleanUp(current.volume);
      }
    }
  }

  /**
   * Blocks until the volume has answered a flush.
   *
   * @throws StatusRuntimeException UNAVAILABLE if it does not, was not taken up again yet, or has
   *     writes that wait for space
   */
  public void requireAnswer(VolumeId volume) {
    requireNoSpaceWait(volume);
    Attachment current = attached.get(volume);
    BlockRequest.Status answer = current == null ? null : current.flush().orElse(null);
    if (answer != BlockRequest.Status.OK) {
      throw Status.UNAVAILABLE
          .withDescription(
              "volume %s stands still: %s; the call can be repeated"
                  .formatted(volume, answer == null ? waitingFor(volume) : answer))
          .asRuntimeException();
    }
  }

  private void requireNoSpaceWait(VolumeId volume) {
    Attachment current = attached.get(volume);
    if (current != null) {
      current.requireNoSpaceWait();
    }
  }

  /** See {@link VolumeAttacher#limitSpaceWait}. */
  VolumeAttacher.Limit limitSpaceWait(VolumeId volume) {
    Attachment current = attached.get(volume);
    if (current == null) {
      return () -> {};
    }
    current.spaceWait.limit(true);
    return () -> current.spaceWait.limit(false);
  }

  /** Empty unless it is attached. */
  Optional<Writeback> writeback(VolumeId volume) {
    return Optional.ofNullable(attached.get(volume)).map(Attachment::writeback);
  }

  /**
   * Takes the device down and closes the coordinator; blocks until the record is left. Nothing
   * attached is success.
   *
   * @throws IOException if the device is still in use
   */
  public void detach(VolumeId volume) throws IOException {
    synchronized (lock(volume)) {
      requireNoSpaceWait(volume); // closing the device would fail those writes
      frontEnd.detach(volume);
      resuming.remove(volume);
      Attachment current = attached.remove(volume);
      if (current != null) {
        current.leave();
      }
      keys.forget(volume);
      notes.remove(volume);
    }
  }

  /** Flushes and disconnects the device although it is in use. Coordinator and key stay. */
  void revokeDevice(VolumeId volume) throws IOException {
    synchronized (lock(volume)) {
      if (findDevice(volume).isPresent()) {
        requireAnswer(volume); // flushing a stalled device would hang in the kernel
      }
      frontEnd.revoke(volume);
    }
  }

  Optional<? extends ExposedDevice> findDevice(VolumeId volume) {
    Attachment current = attached.get(volume);
    return frontEnd
        .find(volume)
        .filter(it -> current != null && it.generation() == current.generation && it.isConnected());
  }

  DeviceState deviceState(VolumeId volume) {
    // In this order: a volume stops resuming only after its device can be found.
    if (resuming.contains(volume)) {
      return DeviceState.RESUMING;
    }
    return findDevice(volume).isPresent() ? DeviceState.SERVED : DeviceState.ABSENT;
  }

  /** An attached volume's device, for use on the volume's loop. */
  public Optional<AttachedDevice> device(VolumeId volume) {
    return Optional.ofNullable(attached.get(volume)).map(it -> it.device);
  }

  /** For use on the store loop. Empty until the size is known: a client would take it for zero. */
  Optional<Exports.Export> export(VolumeId volume) {
    return Optional.ofNullable(attached.get(volume))
        .filter(it -> it.device.isKnown())
        .map(it -> new Exports.Export(it.exported, it.device.isReadOnly()));
  }

  /** Whether the volume has an attachment here, or may have a device of the previous daemon. */
  public boolean has(VolumeId volume) {
    return resuming.contains(volume) || attached.containsKey(volume);
  }

  /** Call every second. The listener gets each stalled volume with the cause, on any thread. */
  public void findStalls(BiConsumer<VolumeId, String> listener) {
    stalls.sample(listener);
  }

  /** The volumes whose writes wait for space in a pool. Does not block. */
  public List<VolumeId> waitingForSpace() {
    return attached.values().stream()
        .filter(it -> it.spaceWait.isWaiting())
        .map(it -> it.volume)
        .toList();
  }

  /** By volume id. Blocks. */
  public Map<String, VolumeTiming> timings() {
    Map<String, CompletableFuture<VolumeTiming>> asked = new HashMap<>();
    attached.forEach((volume, it) -> asked.put(volume.value(), it.timing()));
    return asked.entrySet().stream()
        .collect(Collectors.toMap(Map.Entry::getKey, it -> it.getValue().join()));
  }

  public Set<VolumeId> volumes() {
    return Set.copyOf(attached.keySet());
  }

  /**
   * Gives the device this size if it is larger; blocks.
   *
   * @throws IOException if the volume is not attached, or the kernel does not take the size
   */
  ExposedDevice growDevice(VolumeId volume, long sizeBytes) throws IOException {
    return settings.grow(volume, sizeBytes);
  }

  /** Grows the device on a node whose front-end is FUSE. */
  public FuseVolume grow(VolumeId volume, long sizeBytes) throws IOException {
    return (FuseVolume) growDevice(volume, sizeBytes);
  }

  /**
   * The volume's replicas have grown. Call on its loop.
   *
   * @return completes when the device has that size, or cannot grow while it is staged. It fails if
   *     the volume is stalled, so that the controller repeats its request
   */
  public CompletableFuture<Void> growAfterReplicas(VolumeId volume, long sizeBytes) {
    return settings.growAfterReplicas(volume, sizeBytes);
  }

  private Object lock(VolumeId volume) {
    return locks.computeIfAbsent(volume, any -> new Object());
  }

  @Override
  public void close() {
    pageCache.prepareStop();
    work.shutdownNow();
    frontEnd.stop();
  }
}
