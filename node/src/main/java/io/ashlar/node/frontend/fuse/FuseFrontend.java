package io.ashlar.node.frontend.fuse;

import static io.ashlar.model.Invariants.require;

import io.ashlar.block.BlockDevice;
import io.ashlar.model.VolumeId;
import io.ashlar.node.frontend.DeviceSpec;
import io.ashlar.node.frontend.FrontEnd;
import io.ashlar.node.frontend.KernelSupport;
import io.ashlar.node.frontend.KernelVersion;
import io.ashlar.node.frontend.queue.KernelQueue;
import io.ashlar.node.frontend.queue.RequestBudget;
import io.ashlar.node.holder.DescriptorKeeper;
import io.ashlar.node.holder.DescriptorKeeper.Held;
import io.ashlar.node.holder.DescriptorKeeper.HeldKey;
import io.ashlar.sys.DeviceNodes;
import io.ashlar.sys.FuseChannel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Exposes volumes as block devices {@code deviceDir/volume}. After a restart of the daemon {@link
 * #attach} takes the device of the same attachment over, with its waiting requests; a device of
 * another generation is never used again but torn down, and answers errors to whoever still has it.
 *
 * <p>Everything here blocks and runs children: platform threads only. Calls for one volume come one
 * after the other (the caller's per-volume order); different volumes may go in parallel.
 */
public final class FuseFrontend implements FrontEnd {
  /**
   * What to expose.
   *
   * @param generation of the attachment, from the volume's record
   * @param readOnly the kernel refuses whatever would change it
   * @param device called on {@code loop} only; it must serve when {@code attach} is called
   */
  public record Exposure(
      VolumeId volume,
      long generation,
      long sizeBytes,
      boolean readOnly,
      BlockDevice device,
      Executor loop,
      int sectorBytes) {

    public Exposure {
      require(
          sizeBytes > 0 && sizeBytes % LoopDevices.BLOCK_BYTES == 0,
          "size %s of volume %s is no multiple of %s",
          sizeBytes,
          volume,
          LoopDevices.BLOCK_BYTES);
    }
  }

  private static final Logger log = LoggerFactory.getLogger(FuseFrontend.class);

  private final FuseOptions options;
  private final DescriptorKeeper keeper;
  private final FuseHandover handover;
  private final DeviceTeardown teardown;
  private final FuseMemory memory;
  private final Map<VolumeId, FuseVolume> volumes = new ConcurrentHashMap<>();

  public FuseFrontend(FuseOptions options, DescriptorKeeper keeper) {
    this(options, keeper, new RequestBudget());
  }

  public FuseFrontend(FuseOptions options, DescriptorKeeper keeper, RequestBudget budget) {
    this(options, keeper, new FuseHandover(keeper, true, FuseHandover.DRAIN_TIMEOUT), budget);
  }

  FuseFrontend(
      FuseOptions options, DescriptorKeeper keeper, FuseHandover handover, RequestBudget budget) {
    this.memory = new FuseMemory(budget);
    this.options = options;
    this.handover = handover;
    this.keeper = keeper;
    this.teardown = new DeviceTeardown(options);
  }

  /** What an earlier process left with the holder: these volumes wait for us. */
  public List<HeldKey> held() throws IOException {
    return keeper.list().stream().map(Held::key).toList();
  }

  /** FUSE_NOTIFY_RESEND, which a takeover after a crash needs, came with Linux 6.9. */
  public static KernelSupport probe() {
    return KernelVersion.running().isAtLeast(6, 9)
        ? KernelSupport.FULL
        : new KernelSupport(
            KernelSupport.Level.NO_RESTART,
            "below Linux 6.9, a crash of the node daemon breaks this node's mounts");
  }

  @Override
  public Set<Long> generations(VolumeId volume) throws IOException {
    return held().stream()
        .filter(key -> key.volume().equals(volume))
        .map(HeldKey::generation)
        .collect(Collectors.toSet());
  }

  @Override
  public Optional<FuseVolume> find(VolumeId volume) {
    return Optional.ofNullable(volumes.get(volume));
  }

  @Override
  public FuseVolume attach(DeviceSpec spec) throws IOException {
    return attach(
        new Exposure(
            spec.volume(),
            spec.generation(),
            spec.sizeBytes(),
            spec.readOnly(),
            spec.device(),
            spec.loop(),
            spec.sectorBytes()));
  }

  /**
   * Exposes a volume, or takes over what an earlier process exposed. Returns when the device can be
   * used. What is there when it fails is used by the next call, or taken down by {@link #detach}.
   */
  public FuseVolume attach(Exposure exposure) throws IOException {
    FuseVolume present = volumes.get(exposure.volume());
    if (present != null
        && present.isConnected()
        && present.generation() == exposure.generation()
        && LoopDevices.isBound(present.loop(), fileName(present.key()))) {
      return usable(present);
    }
    if (present != null) {
      abandon(present);
    }
    Optional<FuseVolume> resumed = resumeOrClear(exposure);
    FuseVolume attached = resumed.isPresent() ? resumed.get() : create(exposure);
    volumes.put(exposure.volume(), attached);
    return usable(attached);
  }

  /**
   * A device that could not be taken down, since somebody has it open, goes with the last close,
   * and its number is another volume's then. It serves until that: what the kernel still writes
   * back to it would be lost.
   */
  private FuseVolume usable(FuseVolume volume) throws IOException {
    if (!LoopDevices.stays(volume.loop())) {
      throw new DeviceBusyException(
          "%s of volume %s is still being closed by its last users: repeat the call"
              .formatted(volume.loop().node(), volume.volume()));
    }
    expose(volume);
    return volume;
  }

  // ---- taking over

  private Optional<FuseVolume> resumeOrClear(Exposure exposure) throws IOException {
    HeldKey wanted = new HeldKey(exposure.volume(), exposure.generation());
    Optional<FuseMetadata> usable = Optional.empty();
    for (Held held : keeper.list()) {
      if (held.key().equals(wanted) && isUsable(held)) {
        usable = Optional.of(FuseMetadata.decode(held.metadata()));
      } else if (held.key().volume().equals(exposure.volume())) {
        log.info(
            "stale device volume={} generation={}", exposure.volume(), held.key().generation());
        tearDownHeld(held.key());
      }
    }
    if (usable.isPresent()) {
      teardown.clearOthers(wanted);
      Optional<FuseVolume> resumed = resume(exposure, wanted, usable.get());
      if (resumed.isPresent()) {
        return resumed;
      }
      tearDownHeld(wanted);
    }
    Files.deleteIfExists(options.deviceNode(exposure.volume()));
    teardown.clearVolume(exposure.volume());
    return Optional.empty();
  }

  /** A connection whose device was not finished yet has no user: it is made anew. */
  private boolean isUsable(Held held) throws IOException {
    boolean contract = FuseMetadata.decode(held.metadata()).contract() == FuseInit.CONTRACT;
    return contract && LoopDevices.find(fileName(held.key())).isPresent();
  }

  private String fileName(HeldKey key) {
    return options.fileName(key.volume(), key.generation());
  }

  /** Nothing if the kernel does not send again what the earlier process has left unanswered. */
  private Optional<FuseVolume> resume(Exposure exposure, HeldKey key, FuseMetadata left)
      throws IOException {
    LoopDevices.Loop loop = LoopDevices.find(fileName(key)).orElseThrow();
    List<FuseChannel> channels = keeper.take(key).stream().map(FuseChannel::ofDescriptor).toList();
    // The kernel still believes in the size that it was told; a new one is announced below.
    FuseFile file = new FuseFile(fileName(key), LoopDevices.sizeBytes(loop.index()));
    FuseVolume resumed = assembled(exposure, key, file, channels);
    resumed.boundTo(loop);
    try {
      handover.takeOver(resumed, left);
    } catch (IOException refused) {
      log.error(
          "device cannot be taken over, its users get errors volume={}", key.volume(), refused);
      channels.forEach(FuseChannel::close);
      return Optional.empty();
    }
    log.info(
        "device taken over volume={} generation={} loop={}",
        key.volume(),
        key.generation(),
        loop.index());
    if (file.sizeBytes() < exposure.sizeBytes()) {
      growIfPossible(resumed, exposure.sizeBytes());
    }
    return Optional.of(resumed);
  }

  /**
   * It is served already: who took it over once more, since this has failed, would be asked again
   * for what is under way. Whoever wants the size repeats it ({@link #resize}).
   */
  private void growIfPossible(FuseVolume volume, long newSizeBytes) {
    try {
      grow(volume, newSizeBytes);
    } catch (IOException failed) {
      log.warn(
          "device not grown yet volume={} sizeBytes={} reason=\"{}\"",
          volume.volume(),
          newSizeBytes,
          failed.getMessage());
    }
  }

  private FuseVolume assembled(
      Exposure exposure, HeldKey key, FuseFile file, List<FuseChannel> channels) {
    FuseServer server =
        new FuseServer(
            key.volume().value(), file, channels, exposure.device(), exposure.loop(), memory);
    return new FuseVolume(key, options.deviceNode(key.volume()), file, channels, server);
  }

  // ---- making a new one

  private FuseVolume create(Exposure exposure) throws IOException {
    HeldKey key = new HeldKey(exposure.volume(), exposure.generation());
    Path mountPoint = options.mountPoint(key.volume(), key.generation());
    Files.createDirectories(mountPoint);
    Files.createDirectories(options.deviceDir());
    FuseFile file = new FuseFile(fileName(key), exposure.sizeBytes());
    List<FuseChannel> channels = List.of(mount(key, mountPoint));
    FuseVolume created = assembled(exposure, key, file, channels);
    try {

      created.server().start(false);
      created.grown(exposure.sizeBytes());
      created.boundTo(
          LoopDevices.bind(
              mountPoint.resolve(fileName(key)), exposure.readOnly(), exposure.sectorBytes()));
      // Only now: the next process pairs a held connection with the newest loop device of its name.
      handover.created(created);
    } catch (IOException | RuntimeException failed) {
      abandonAfter(failed, created);
      throw failed;
    }
    log.info(
        "device made volume={} generation={} loop={} sizeBytes={}",
        key.volume(),
        key.generation(),
        created.loop().index(),
        exposure.sizeBytes());
    return created;
  }

  private FuseChannel mount(HeldKey key, Path mountPoint) throws IOException {
    FuseChannel channel = FuseChannel.open();
    try {
      channel.mount("ashlar:" + key.volume(), mountPoint, FuseInit.TRANSFER_BYTES_MAX);
      return channel;
    } catch (IOException failed) {
      channel.close();
      teardown.clearVolume(key.volume());
      throw failed;
    }
  }

  private void expose(FuseVolume volume) throws IOException {
    DeviceNodes.ensureBlock(volume.devicePath(), volume.loop().number());
  }

  // ---- growing

  /**
   * Tells the kernel of a volume's new size, under load. The engine already serves the larger
   * range.
   *
   * @throws IOException if the device does not have the new size, or its end cannot be read
   */
  @Override
  public void resize(VolumeId volume, long newSizeBytes) throws IOException {
    FuseVolume present = volumes.get(volume);
    if (present != null
        && newSizeBytes >= present.sizeBytes()
        && newSizeBytes > present.grownBytes()) {
      grow(present, newSizeBytes);
    }
  }

  private void grow(FuseVolume volume, long newSizeBytes) throws IOException {
    Path file =
        options.mountPoint(volume.volume(), volume.generation()).resolve(fileName(volume.key()));
    volume.file().resize(newSizeBytes);
    new FuseAnswers().invalidateAttributes(volume.channels().getFirst());
    DeviceGrowth.grow(volume.loop().index(), file, newSizeBytes);
    volume.grown(newSizeBytes);
    log.info("device grown volume={} sizeBytes={}", volume.volume(), newSizeBytes);
  }

  @Override
  public Optional<KernelQueue> kernelQueue(VolumeId volume) {
    return KernelQueue.of(options.deviceNode(volume));
  }

  @Override
  public void renew(VolumeId volume) {
    FuseVolume present = volumes.get(volume);
    if (present != null) {
      present.server().renew();
    }
  }

  @Override
  public void stop() {
    handover.stop();
  }

  // ---- taking down

  /**
   * Takes a device down that nobody uses any more. Nothing there is success.
   *
   * @throws DeviceBusyException if it is still open somewhere; it stays then, and a later call goes
   *     on
   */
  @Override
  public void detach(VolumeId volume) throws IOException {
    FuseVolume present = volumes.get(volume);
    if (present == null) {
      clear(volume);
      return;
    }
    if (!present.isConnected()) {
      abandon(present);
      clear(volume);
      return;
    }
    Files.deleteIfExists(present.devicePath());
    teardown.release(present.key(), present.loop());
    finish(present);
    teardown.clearVolume(volume); // devices of earlier attachments, whose nodes were published
    volumes.remove(volume);
    log.info("device taken down volume={} generation={}", volume, present.generation());
  }

  /** Takes down what earlier processes left of a volume that is not attached here. */
  private void clear(VolumeId volume) throws IOException {
    Files.deleteIfExists(options.deviceNode(volume));
    for (Held held : keeper.list()) {
      if (held.key().volume().equals(volume)) {
        tearDownHeld(held.key());
      }
    }
    teardown.clearVolume(volume);
  }

  /** As {@link #abandon}, after flushing what its users have written. The volume must serve I/O. */
  @Override
  public void revoke(VolumeId volume) throws IOException {
    FuseVolume present = volumes.get(volume);
    if (present != null) {
      teardown.flush(present.key(), present.loop());
      abandon(present);
    }
  }

  /** Takes a device down while somebody may still use it: they get errors. */
  @Override
  public void abandon(VolumeId volume) throws IOException {
    FuseVolume present = volumes.get(volume);
    if (present != null) {
      abandon(present);
    }
  }

  private void abandon(FuseVolume volume) throws IOException {
    volumes.remove(volume.volume());
    Files.deleteIfExists(volume.devicePath());
    teardown.abort(volume.key());
    finish(volume);
  }

  private void abandonAfter(Exception failed, FuseVolume created) {
    try {
      abandon(created);
    } catch (IOException | RuntimeException alsoFailed) {
      failed.addSuppressed(alsoFailed);
    }
  }

  /** The file system is already unmounted. */
  private void finish(FuseVolume volume) throws IOException {
    handover.forget(volume);
    try {
      volume.server().end();
    } finally {
      keeper.drop(volume.key());
    }
  }

  /** Dropping the last descriptors aborts the connection: waiting requests get errors. */
  private void tearDownHeld(HeldKey key) throws IOException {
    keeper.drop(key);
    teardown.abort(key);
  }
}
