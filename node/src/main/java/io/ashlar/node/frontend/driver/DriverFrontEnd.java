package io.ashlar.node.frontend.driver;

import io.ashlar.model.VolumeId;
import io.ashlar.node.frontend.DeviceSpec;
import io.ashlar.node.frontend.ExposedDevice;
import io.ashlar.node.frontend.FrontEnd;
import io.ashlar.node.frontend.queue.KernelQueue;
import io.ashlar.node.loop.PerLoop;
import io.ashlar.node.mount.MountTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The front-end of a {@link BlockDriver}. A volume has at most one live device. Any other is dead:
 * it never reaches the volume again, in this process or a later one.
 */
public final class DriverFrontEnd implements FrontEnd {
  private static final Logger LOG = LoggerFactory.getLogger(DriverFrontEnd.class);

  private final BlockDriver driver;
  private final DeviceRecords records;
  private final Path deviceDir;
  private final PerLoop<Executor> loops;
  private final LongSupplier tokens;
  private final Map<DeviceId, DriverDevice> devices = new ConcurrentHashMap<>();
  private final Map<VolumeId, DriverDevice> exposed = new ConcurrentHashMap<>();
  private boolean loaded;

  /**
   * @param recordDir a directory of its own that survives a restart of the daemon
   * @param tokens random numbers; thread-safe
   */
  public DriverFrontEnd(
      BlockDriver driver,
      Path recordDir,
      Path deviceDir,
      PerLoop<Executor> loops,
      LongSupplier tokens) {
    this.driver = driver;
    this.records = new DeviceRecords(recordDir);
    this.deviceDir = deviceDir;
    this.loops = loops;
    this.tokens = tokens;
  }

  /** Matches the records of earlier processes with the kernel's devices, once. */
  private synchronized void load() throws IOException {
    if (loaded) {
      return;
    }
    reconcile(records.all());
    loaded = true;
  }

  private void reconcile(List<DeviceId> recorded) throws IOException {
    Map<Long, Integer> indexes = recorded.isEmpty() ? Map.of() : driver.list();
    for (DeviceId id : recorded) {
      Integer index = indexes.get(id.token());
      if (index == null) {
        records.remove(id);
      } else if (register(id, index).isSuperseded()) {
        records.markDead(id);
      }
    }
  }

  private DriverDevice register(DeviceId id, int index) {
    return devices.computeIfAbsent(
        id,
        any ->
            new DriverDevice(
                driver,
                loops.assign(id.volume()),
                id,
                index,
                deviceDir.resolve(id.volume().value())));
  }

  private List<DriverDevice> devicesOf(VolumeId volume) throws IOException {
    load();
    return devices.values().stream().filter(it -> it.id().volume().equals(volume)).toList();
  }

  private Optional<DriverDevice> live(VolumeId volume) throws IOException {
    return devicesOf(volume).stream().filter(it -> records.isLive(it.id())).findFirst();
  }

  @Override
  public Optional<ExposedDevice> find(VolumeId volume) {
    return Optional.ofNullable(exposed.get(volume));
  }

  @Override
  public Set<Long> generations(VolumeId volume) throws IOException {
    return live(volume).map(it -> Set.of(it.generation())).orElse(Set.of());
  }

  @Override
  public ExposedDevice attach(DeviceSpec spec) throws IOException {
    DeviceGate gate = new DeviceGate(spec.device(), spec.readOnly(), loops.assign(spec.volume()));
    Optional<DriverDevice> existing =
        live(spec.volume()).filter(it -> it.generation() == spec.generation());
    boolean kept = existing.isPresent() && existing.get().ensureServed(gate);
    DriverDevice device = kept ? existing.get() : replace(spec);
    device.createNode();
    if (exposed.put(spec.volume(), device) == null) {
      LOG.info(
          "event={} volume={} generation={} disk={}",
          kept ? "device_taken_over" : "device_created",
          spec.volume(),
          spec.generation(),
          device.disk().name());
      try {
        device.grow(spec.sizeBytes());
      } catch (IOException failed) { // NodeExpandVolume retries it
        LOG.warn("event=resize_failed volume={} reason=\"{}\"", spec.volume(), failed.getMessage());
      }
    }
    return device;
  }

  private DriverDevice replace(DeviceSpec spec) throws IOException {
    abandon(spec.volume());
    DeviceId id = new DeviceId(spec.volume(), spec.generation(), tokens.getAsLong());
    DeviceGate gate = new DeviceGate(spec.device(), spec.readOnly(), loops.assign(spec.volume()));
    records.add(id);
    try {
      BlockDriver.Server server = driver.create(id, spec, gate);
      DriverDevice device = register(id, server.index());
      device.servedBy(server, gate);
      device.disk().tune();
      // Mounts of a former device are recognized by their deleted node, whatever its number.
      Files.deleteIfExists(device.devicePath());
      records.markLive(id);
      return device;
    } catch (IOException failed) {
      try {
        reconcile(List.of(id));
        sweep(spec.volume());
      } catch (IOException alsoFailed) {
        failed.addSuppressed(alsoFailed);
      }
      throw failed;
    }
  }

  @Override
  public void resize(VolumeId volume, long sizeBytes) throws IOException {
    DriverDevice device = exposed.get(volume);
    if (device != null) {
      device.grow(sizeBytes);
    }
  }

  /** The drivers do not tell whether a device is open, so it is always treated as if it were. */
  @Override
  public void detach(VolumeId volume) throws IOException {
    revoke(volume);
  }

  @Override
  public void revoke(VolumeId volume) throws IOException {
    Optional<DriverDevice> device = live(volume);
    if (device.isPresent()) {
      device.get().flush();
    }
    abandon(volume);
  }

  @Override
  public void abandon(VolumeId volume) throws IOException {
    Optional<DriverDevice> device = live(volume);
    if (device.isPresent()) {
      Files.deleteIfExists(device.get().devicePath());
      records.markDead(device.get().id());
    }
    exposed.remove(volume);
    sweep(volume);
  }

  @Override
  public Optional<KernelQueue> kernelQueue(VolumeId volume) throws IOException {
    DriverDevice served = exposed.get(volume);
    return served != null ? served.kernelQueue() : live(volume).flatMap(DriverDevice::kernelQueue);
  }

  @Override
  public void renew(VolumeId volume) {
    DriverDevice device = exposed.get(volume);
    if (device != null) {
      device.renew();
    }
  }

  @Override
  public Set<VolumeId> volumesToSweep() throws IOException {
    load();
    return devices.keySet().stream()
        .filter(id -> !records.isLive(id))
        .map(DeviceId::volume)
        .collect(Collectors.toSet());
  }

  /**
   * A dead device stays, and fails its requests, while the volume's node is published. Otherwise
   * the pod could open whichever device gets the number next.
   */
  @Override
  public void sweep(VolumeId volume) throws IOException {
    for (DriverDevice device : devicesOf(volume)) {
      if (records.isLive(device.id())) {
        continue;
      }
      device.closeGate();
      boolean published =
          MountTable.read().entries().stream()
              .anyMatch(entry -> entry.isBindOf(device.devicePath()));
      if (!published || !device.ensureServed(DeviceGate.closed(loops.assign(volume)))) {
        device.remove();
        records.remove(device.id());
        devices.remove(device.id());
        LOG.info("event=device_removed volume={} disk={}", volume, device.disk().name());
      }
    }
  }

  @Override
  public void removeAll() {
    for (DriverDevice device : devices.values()) {
      try {
        device.closeGate();
        device.remove();
        LOG.info(
            "event=device_removed volume={} disk={}", device.id().volume(), device.disk().name());
      } catch (IOException failed) {
        LOG.warn(
            "event=remove_failed volume={} reason=\"{}\"",
            device.id().volume(),
            failed.getMessage());
      }
    }
  }

  @Override
  public void stop() {
    driver.stop();
  }
}
