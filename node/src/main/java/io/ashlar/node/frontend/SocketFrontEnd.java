package io.ashlar.node.frontend;

import io.ashlar.model.VolumeId;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Creates no kernel device, and so needs no privileges. Clients use the daemon's NBD socket, which
 * exports every attached volume. Thread-safe.
 */
public final class SocketFrontEnd implements FrontEnd {
  private record Export(long generation, Path devicePath, long sizeBytes) implements ExposedDevice {
    @Override
    public boolean isConnected() {
      return true;
    }

    @Override
    public boolean isKernelDevice() {
      return false;
    }
  }

  private final Path socket;
  private final Map<VolumeId, Export> exports = new ConcurrentHashMap<>();

  public SocketFrontEnd(Path socket) {
    this.socket = socket;
  }

  @Override
  public Optional<ExposedDevice> find(VolumeId volume) {
    return Optional.ofNullable(exports.get(volume));
  }

  @Override
  public Set<Long> generations(VolumeId volume) {
    return find(volume).map(it -> Set.of(it.generation())).orElse(Set.of());
  }

  @Override
  public ExposedDevice attach(DeviceSpec spec) {
    Export export = new Export(spec.generation(), socket, spec.sizeBytes());
    exports.put(spec.volume(), export);
    return export;
  }

  @Override
  public void resize(VolumeId volume, long sizeBytes) {
    exports.computeIfPresent(
        volume, (_, it) -> new Export(it.generation, socket, Math.max(it.sizeBytes, sizeBytes)));
  }

  @Override
  public void detach(VolumeId volume) {
    exports.remove(volume);
  }

  @Override
  public void revoke(VolumeId volume) {
    detach(volume);
  }

  @Override
  public void abandon(VolumeId volume) {
    detach(volume);
  }
}
