package io.ashlar.node.attach;

import io.ashlar.block.BlockRequest;
import io.ashlar.control.v1.VolumeView;
import io.ashlar.keys.KeyException;
import io.ashlar.model.Blocks;
import io.ashlar.model.NodeId;
import io.ashlar.model.VolumeId;
import io.ashlar.net.DataLoop;
import io.ashlar.node.agent.ControllerClient;
import io.ashlar.node.frontend.fuse.DeviceBusyException;
import io.ashlar.node.frontend.fuse.FuseFrontend;
import io.ashlar.node.frontend.fuse.FuseVolume;
import io.ashlar.node.frontend.fuse.holder.DescriptorKeeper.HeldKey;
import io.ashlar.node.http.NodeMetrics;
import io.ashlar.runtime.VolumeCoordinator;
import io.ashlar.seal.VolumeKey;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The volumes attached to this node: for each a device that stays, and a coordinator that is opened
 * again for as long as the record says that the volume is attached here in this generation. What is
 * attached is noted in the state directory, so that a restarted daemon takes it up again by itself.
 *
 * <p>Work that may block runs on platform threads, one volume's after the other; devices and
 * coordinators are touched on the data loop only.
 */
public final class Attachments implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Attachments.class);
  private static final long SERVE_SECONDS_MAX = 100;
  private static final long RETRY_MILLIS = 200;
  private static final long ANSWER_SECONDS_MAX = 10;

  /** One attachment of one generation. */
  private static final class Attached {
    final VolumeId volume;
    final long generation;
    final Optional<VolumeKey> key;
    final AttachedDevice device;
    final CompletableFuture<Long> servingBytes = new CompletableFuture<>();

    /** An earlier process has made its device, and somebody may use it. */
    final boolean deviceWaits;

    volatile boolean leaving;

    Attached(
        VolumeId volume,
        long generation,
        boolean readOnly,
        int sectorBytes,
        Optional<VolumeKey> key,
        boolean deviceWaits) {
      this.key = key;
      this.deviceWaits = deviceWaits;
      this.device = new AttachedDevice(readOnly, sectorBytes);
      this.volume = volume;
      this.generation = generation;
    }
  }

  private final NodeId node;
  private final DataLoop loop;
  private final Coordinators coordinators;
  private final ControllerClient controller;
  private final FuseFrontend fuse;
  private final AttachmentNotes notes;
  private final AttachmentKeys keys;
  private final NodeMetrics metrics;
  private final io.ashlar.env.Clock clock;
  private final ExecutorService work =
      Executors.newCachedThreadPool(
          task -> Thread.ofPlatform().name("attach").daemon().unstarted(task));
  private final Map<VolumeId, Attached> attached = new ConcurrentHashMap<>();
  private final Map<VolumeId, Object> locks = new ConcurrentHashMap<>();

  /** Volumes whose device may have survived the previous daemon and is not taken over yet. */
  private final Set<VolumeId> resuming = ConcurrentHashMap.newKeySet();

  public Attachments(
      NodeId node,
      DataLoop loop,
      Coordinators coordinators,
      ControllerClient controller,
      FuseFrontend fuse,
      AttachmentNotes notes,
      AttachmentKeys keys,
      NodeMetrics metrics,
      io.ashlar.env.Clock clock) {
    this.node = node;
    this.loop = loop;
    this.coordinators = coordinators;
    this.controller = controller;
    this.fuse = fuse;
    this.notes = notes;
    this.keys = keys;
    this.metrics = metrics;
    this.clock = clock;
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
      work.execute(
          () -> {
            resumeOne(volume);
            unclear.countDown();
          });
    }
    if (!unclear.await(patience.toMillis(), TimeUnit.MILLISECONDS)) {
      LOG.warn("event=resuming_goes_on volumes={} of={}", unclear.getCount(), noted.size());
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
        return;
      } catch (StatusRuntimeException | IOException e) {
        boolean gone =
            e instanceof StatusRuntimeException status
                && (status.getStatus().getCode() == Status.Code.FAILED_PRECONDITION
                    || status.getStatus().getCode() == Status.Code.NOT_FOUND);
        if (gone) {
          LOG.info("event=attachment_over volume={} reason=\"{}\"", volume, e.getMessage());
          cleanUpUnlessAttached(volume);
          return;
        }
        LOG.warn("event=attachment_waits volume={} reason=\"{}\"", volume, e.getMessage());
        pause();
      }
    }
  }

  /** It may have been detached since the notes were read. */
  private void attachIfNoted(VolumeId volume) throws IOException {
    synchronized (locks.computeIfAbsent(volume, any -> new Object())) {
      if (notes.has(volume)) {
        removeDeviceIfLost(volume);
        var _ = attach(volume, Map.of());
      }
    }
  }

  /** A device that the holder lost is dead, whether or not controller and replicas respond. */
  private void removeDeviceIfLost(VolumeId volume) throws IOException {
    if (resuming.contains(volume)
        && fuse.find(volume).isEmpty()
        && fuse.held().stream().noneMatch(key -> key.volume().equals(volume))) {
      LOG.warn("event=device_lost volume={} reason=\"the device holder does not have it\"", volume);
      fuse.detach(volume);
      resuming.remove(volume);
    }
  }

  private static void pause() {
    try {
      Thread.sleep(RETRY_MILLIS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void cleanUpUnlessAttached(VolumeId volume) {
    synchronized (locks.computeIfAbsent(volume, any -> new Object())) {
      if (!attached.containsKey(volume)) {
        cleanUp(volume);
      }
    }
  }

  /** A device of an attachment that is over answers errors, and goes when nobody has it open. */
  private void cleanUp(VolumeId volume) {
    resuming.remove(volume);
    try {
      fuse.abandon(volume);
      fuse.detach(volume);
      keys.forget(volume);
      notes.remove(volume);
    } catch (IOException e) {
      LOG.warn("event=device_left volume={} reason=\"{}\"", volume, e.getMessage());
    }
  }

  /**
   * Attaches a volume, or finds it attached; blocks until its device can be used.
   *
   * @throws StatusRuntimeException FAILED_PRECONDITION if the record does not attach it here, or as
   *     the controller says; UNAVAILABLE if it does not come to serve in time, or has too few
   *     copies for a device
   * @throws KeyException if it is encrypted and there is no right key; nothing has changed then
   * @throws IOException if the device cannot be made
   */
  public FuseVolume attach(VolumeId volume, Map<String, String> secrets) throws IOException {
    return attach(volume, secrets, false);
  }

  /** With {@code forReplay}, a newly created device is writable even if the attachment is not. */
  FuseVolume attach(VolumeId volume, Map<String, String> secrets, boolean forReplay)
      throws IOException {
    synchronized (locks.computeIfAbsent(volume, any -> new Object())) {
      VolumeView view = controller.volume(volume.value());
      requireHere(view);
      long generation = view.getMembership().getGeneration();
      Attached current = attached.get(volume);
      if (current == null || current.generation != generation) {
        Optional<VolumeKey> key = keys.unlock(view, secrets);
        if (current != null) {
          leave(current);
        }
        boolean deviceWaits = fuse.held().contains(new HeldKey(volume, generation));
        current =
            new Attached(
                volume, generation, view.getReadOnly(), sectorBytes(view), key, deviceWaits);
        notes.add(volume); // may fail: what is in the map has a coordinator
        attached.put(volume, current);
        Attached opened = current;
        loop.execute(() -> open(opened));
      }
      long sizeBytes = Math.max(await(current), sizeNow(current));
      boolean takesOver = current.deviceWaits && resuming.contains(volume);
      if (!takesOver && find(volume).isEmpty()) {
        // The kernel flushes a new device too, but cannot say what it waits for.
        requireAnswer(volume);
      }
      FuseVolume device =
          fuse.attach(
              new FuseFrontend.Exposure(
                  volume,
                  generation,
                  sizeBytes,
                  view.getReadOnly() && !forReplay,
                  current.device,
                  loop,
                  sectorBytes(view)));
      resuming.remove(volume);
      return device;
    }
  }

  private static int sectorBytes(VolumeView view) {
    return view.getSectorBytes() == 0 ? Blocks.BLOCK_BYTES : view.getSectorBytes();
  }

  private void requireHere(VolumeView view) {
    boolean here =
        view.getMembership().hasAttachment()
            && view.getMembership().getAttachment().getNodeId().equals(node.value());
    if (!here) {
      throw Status.FAILED_PRECONDITION
          .withDescription(
              "volume "
                  + view.getVolumeId()
                  + " is not attached to "
                  + node
                  + ": call ControllerPublishVolume first")
          .asRuntimeException();
    }
  }

  private long await(Attached current) {
    try {
      return current.servingBytes.get(SERVE_SECONDS_MAX, TimeUnit.SECONDS);
    } catch (ExecutionException e) {
      throw Status.FAILED_PRECONDITION
          .withDescription(e.getCause().getMessage())
          .asRuntimeException();
    } catch (TimeoutException e) {
      throw Status.UNAVAILABLE
          .withDescription(
              "volume " + current.volume + " does not serve yet: " + waitingFor(current.volume))
          .asRuntimeException();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw Status.UNAVAILABLE.withDescription("interrupted").asRuntimeException();
    }
  }

  /** It may have grown since it came to serve. */
  private long sizeNow(Attached current) {
    return CompletableFuture.supplyAsync(() -> current.device.geometry().sizeBytes(), loop).join();
  }

  private String waitingFor(VolumeId volume) {
    CompletableFuture<String> answer = new CompletableFuture<>();
    loop.execute(
        () ->
            answer.complete(
                coordinators
                    .find(volume)
                    .map(it -> it.machine().waitingFor())
                    .orElse("no coordinator")));
    return answer.join();
  }

  // ---- coordinators, on the loop

  private void open(Attached current) {
    if (current.leaving) {
      return; // it was detached after somebody had decided to open it again
    }
    coordinators.openForAttachment(
        current.volume,
        current.generation,
        current.key,
        current.deviceWaits || current.servingBytes.isDone(),
        new VolumeCoordinator.Listener() {
          @Override
          public void serving(io.ashlar.model.VolumeView view) {
            coordinators
                .find(current.volume)
                .ifPresent(
                    it ->
                        current.device.serve(
                            new MeteredDevice(it, metrics.volume(current.volume), clock)));
            current.servingBytes.complete(view.sizeBytes());
          }

          @Override
          public void closed(String reason) {
            current.device.interrupt();
            if (!current.leaving) {
              inBackground(() -> closedByItself(current, reason));
            }
          }
        });
  }

  /** The coordinator ended though nobody asked: the record says whether the attachment is over. */
  private void closedByItself(Attached current, String reason) {
    while (!current.leaving && !work.isShutdown()) {
      try {
        VolumeView view = controller.volume(current.volume.value());
        requireHere(view);
        if (view.getMembership().getGeneration() != current.generation) {
          fenced(current, "a newer attachment is recorded");
          return;
        }
        LOG.info("event=reopen volume={} reason=\"{}\"", current.volume, reason);
        pause();
        loop.execute(() -> open(current));
        return;
      } catch (StatusRuntimeException e) {
        Status.Code code = e.getStatus().getCode();
        if (code == Status.Code.FAILED_PRECONDITION || code == Status.Code.NOT_FOUND) {
          fenced(current, e.getStatus().getDescription());
          return;
        }
        pause();
      }
    }
  }

  private void fenced(Attached current, String reason) {
    LOG.warn(
        "event=fenced volume={} generation={} reason=\"{}\"",
        current.volume,
        current.generation,
        reason);
    metrics.volume(current.volume).fenced();
    current.servingBytes.completeExceptionally( // who waits for it has the lock
        new IOException("the attachment is over: " + reason));
    loop.execute(current.device::end); // who has the lock may wait for the device in the kernel
    synchronized (locks.computeIfAbsent(current.volume, any -> new Object())) {
      boolean isLast = attached.remove(current.volume, current);
      current.leaving = true;
      if (isLast) { // else the device is the next attachment's by now
        cleanUp(current.volume);
      }
    }
  }

  /**
   * Blocks until the volume has answered a flush.
   *
   * @throws StatusRuntimeException UNAVAILABLE if it does not, or was not taken up again yet
   */
  public void requireAnswer(VolumeId volume) {
    Attached current = attached.get(volume);
    BlockRequest.Status answer = null;
    if (current != null) {
      CompletableFuture<BlockRequest.Status> flushed = new CompletableFuture<>();
      loop.execute(() -> flush(current.device, flushed));
      answer = flushed.completeOnTimeout(null, ANSWER_SECONDS_MAX, TimeUnit.SECONDS).join();
    }
    if (answer != BlockRequest.Status.OK) {
      throw Status.UNAVAILABLE
          .withDescription(
              "volume %s stands still: %s; the call can be repeated"
                  .formatted(volume, answer == null ? waitingFor(volume) : answer))
          .asRuntimeException();
    }
  }

  /** On the loop. The session goes with the answer, or when nobody waits for it any more. */
  private void flush(AttachedDevice device, CompletableFuture<BlockRequest.Status> flushed) {
    long session = device.openSession();
    var _ = flushed.whenComplete((a, b) -> loop.execute(() -> device.endSession(session)));
    device.submit(
        session,
        new BlockRequest(
            BlockRequest.Kind.FLUSH, 0, 0, false, null, (status, a) -> flushed.complete(status)));
  }

  // ---- leaving

  /**
   * Takes the device down and closes the coordinator; blocks until the record is left. Nothing
   * attached is success.
   *
   * @throws IOException if the device is still in use
   */
  public void detach(VolumeId volume) throws IOException {
    synchronized (locks.computeIfAbsent(volume, any -> new Object())) {
      fuse.detach(volume);
      resuming.remove(volume);
      Attached current = attached.remove(volume);
      if (current != null) {
        leave(current);
      }
      keys.forget(volume);
      notes.remove(volume);
    }
  }

  /** Flushes and disconnects the device although it is in use. Coordinator and key stay. */
  void revokeDevice(VolumeId volume) throws IOException {
    synchronized (locks.computeIfAbsent(volume, any -> new Object())) {
      if (find(volume).isPresent()) {
        requireAnswer(volume); // flushing a stalled device would hang in the kernel
      }
      fuse.revoke(volume);
    }
  }

  private void leave(Attached current) {
    current.leaving = true;
    CompletableFuture<Void> closed = new CompletableFuture<>();
    loop.execute(() -> closeOnLoop(current, closed));
    try {
      closed.get(SERVE_SECONDS_MAX, TimeUnit.SECONDS);
    } catch (ExecutionException | TimeoutException e) {
      throw Status.UNAVAILABLE
          .withDescription(
              "volume " + current.volume + " does not close: " + waitingFor(current.volume))
          .withCause(e)
          .asRuntimeException();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw Status.UNAVAILABLE.withDescription("interrupted").asRuntimeException();
    }
  }

  private void closeOnLoop(Attached current, CompletableFuture<Void> closed) {
    current.device.end();
    coordinators.close(current.volume, () -> closed.complete(null));
  }

  /** What is attached, with its device; for the CSI service. */
  public Optional<FuseVolume> find(VolumeId volume) {
    Attached current = attached.get(volume);
    return fuse.find(volume)
        .filter(it -> current != null && it.generation() == current.generation && it.isConnected());
  }

  DeviceState deviceState(VolumeId volume) {
    // In this order: a volume stops resuming only after its device can be found.
    if (resuming.contains(volume)) {
      return DeviceState.RESUMING;
    }
    return find(volume).isPresent() ? DeviceState.SERVED : DeviceState.ABSENT;
  }

  /** The devices that NBD may export: attached volumes by id. Loop thread only. */
  public Optional<AttachedDevice> device(VolumeId volume) {
    return Optional.ofNullable(attached.get(volume)).map(it -> it.device);
  }

  public Set<VolumeId> volumes() {
    return Set.copyOf(attached.keySet());
  }

  /**
   * Gives the device this size if it is larger; blocks.
   *
   * @throws IOException if the volume is not attached, or the kernel does not take the size
   */
  public FuseVolume grow(VolumeId volume, long sizeBytes) throws IOException {
    synchronized (locks.computeIfAbsent(volume, any -> new Object())) {
      fuse.resize(volume, sizeBytes);
      return find(volume)
          .orElseThrow(() -> new IOException("volume " + volume + " is not attached"));
    }
  }

  /** The volume has grown; the engine knows already. Returns at once. */
  public void resized(VolumeId volume, long sizeBytes) {
    if (attached.containsKey(volume)) {
      inBackground(
          () -> {
            try {
              growIfAttached(volume, sizeBytes);
            } catch (IOException e) {
              LOG.warn("event=resize_failed volume={} reason=\"{}\"", volume, e.getMessage());
            }
          });
    }
  }

  /** Not while the device is made or taken down. */
  private void growIfAttached(VolumeId volume, long sizeBytes) throws IOException {
    synchronized (locks.computeIfAbsent(volume, any -> new Object())) {
      fuse.resize(volume, sizeBytes);
    }
  }

  /** From the loop, which goes on when the process stops; the next process does what is left. */
  private void inBackground(Runnable task) {
    try {
      work.execute(task);
    } catch (RejectedExecutionException ending) {
      LOG.info("event=left_to_the_next_process");
    }
  }

  @Override
  public void close() {
    work.shutdownNow();
  }
}
