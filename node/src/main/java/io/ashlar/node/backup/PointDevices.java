package io.ashlar.node.backup;

import io.ashlar.backup.internal.BlockSource;
import java.nio.file.attribute.PosixFilePermissions;
import io.ashlar.backup.internal.ScratchFile;
import org.slf4j.LoggerFactory;
import java.nio.file.Files;
import io.ashlar.backup.Manifest;
import org.slf4j.Logger;
import java.nio.file.Path;
import io.ashlar.node.frontend.fuse.holder.DescriptorKeeper;
import java.util.List;
import io.ashlar.node.frontend.fuse.FuseFrontend;
import io.ashlar.node.frontend.fuse.FuseOptions;
import io.ashlar.model.VolumeId;
import java.io.IOException;
import static java.util.Objects.requireNonNullElse;

/** Where this process keeps the devices of open backups and snapshots. They end with the process. */
record PointDevices(FuseOptions options) {
  private static final Logger LOG = LoggerFactory.getLogger(PointDevices.class);

  Path scratch() throws IOException { return Files.createDirectories(options.runDir(), PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"))); }

  /**
   * Borrows the source.
   *
   * @param name unique among the open ones
   */
  PointDevice open(String name, Manifest point, BlockSource source) throws IOException {
    OverlayDevice served = new OverlayDevice(new Overlay(source, new ScratchFile(scratch())), point.snapshot().sizeBytes());
    try {
      return new PointDevice(place(name), served, Integer.parseInt(point.volume().parameters().getOrDefault("sector-size", "4096")));
    } catch (IOException | RuntimeException failed) {
      served.close();
      place(name).clear();
      throw failed;
    }
  }

  private PointDevice.Place place(String name) { return new PointDevice.Place(new FuseFrontend(options, new NoKeeper()), new VolumeId(name), mounts().resolve(name)); }

  private Path mounts() { return options.runDir().resolve("mounts"); }

  /** Removes what a killed process has left. Call before the first {@link #open}. */
  void clearLeftovers() {
    for (String name : requireNonNullElse(mounts().toFile().list(), new String[0])) {
      try { place(name).clear(); } catch (IOException | IllegalArgumentException failed) { LOG.warn("event=open_backup_not_cleared name={} reason=\"{}\"", name, failed.getMessage()); }
    }
  }

  private static final class NoKeeper implements DescriptorKeeper {
    @Override public void hold(DescriptorKeeper.Held held, List<Integer> descriptors) {}

    @Override public List<DescriptorKeeper.Held> list() { return List.of(); }

    @Override public List<Integer> take(DescriptorKeeper.HeldKey key) { return List.of(); }

    @Override public void drop(DescriptorKeeper.HeldKey key) {}
  }
}
