package io.ashlar.node.backup;

import static java.util.Objects.requireNonNullElse;

import io.ashlar.backup.BlockSource;
import io.ashlar.backup.Manifest;
import io.ashlar.backup.ScratchFile;
import io.ashlar.model.VolumeId;
import io.ashlar.model.VolumeParameter;
import io.ashlar.node.frontend.fuse.FuseFrontend;
import io.ashlar.node.frontend.fuse.FuseOptions;
import io.ashlar.node.holder.DescriptorKeeper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Where this process keeps the devices of open backups and snapshots. They end with the process.
 */
record PointDevices(FuseOptions options) {
  private static final Logger LOG = LoggerFactory.getLogger(PointDevices.class);

  Path scratch() throws IOException {
    return Files.createDirectories(
        options.runDir(),
        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
  }

  /**
   * Borrows the source.
   *
   * @param name unique among the open ones
   */
  PointDevice open(String name, Manifest point, BlockSource source) throws IOException {
    OverlayDevice served =
        new OverlayDevice(
            new Overlay(source, new ScratchFile(scratch())), point.snapshot().sizeBytes());
    try {
      return new PointDevice(
          place(name),
          served,
          Integer.parseInt(VolumeParameter.SECTOR_SIZE.in(point.volume().parameters())));
    } catch (IOException | RuntimeException failed) {
      served.close();
      place(name).clear();
      throw failed;
    }
  }

  private PointDevice.Place place(String name) {
    return new PointDevice.Place(
        new FuseFrontend(options, new NoKeeper()), new VolumeId(name), mounts().resolve(name));
  }

  private Path mounts() {
    return options.runDir().resolve("mounts");
  }

  /** Removes what a killed process has left. Call before the first {@link #open}. */
  void clearLeftovers() {
    for (String name : requireNonNullElse(mounts().toFile().list(), new String[0])) {
      try {
        place(name).clear();
      } catch (IOException | IllegalArgumentException failed) {
        LOG.warn("event=open_backup_not_cleared name={} reason=\"{}\"", name, failed.getMessage());
      }
    }
  }

  private static final class NoKeeper implements DescriptorKeeper {
    @Override
    public void hold(DescriptorKeeper.Held held, List<Integer> descriptors) {}

    @Override
    public List<DescriptorKeeper.Held> list() {
      return List.of();
    }

    @Override
    public List<Integer> take(DescriptorKeeper.HeldKey key) {
      return List.of();
    }

    @Override
    public void drop(DescriptorKeeper.HeldKey key) {}
  }
}
