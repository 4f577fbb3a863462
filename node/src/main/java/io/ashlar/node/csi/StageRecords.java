package io.ashlar.node.csi;

import io.ashlar.model.VolumeId;
import io.ashlar.node.mount.MountEntry;
import io.ashlar.node.mount.MountTable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * What the mount table cannot tell once a mount has died: how the volume was staged, and which
 * targets are meant to be writable or were rebound under a running workload. One hidden file per
 * volume beside its device node, so it survives the daemon and, like the mounts, need not survive a
 * reboot. Volumes that an older release staged have none.
 *
 * <p>Any thread reads; only the volume's own CSI operation writes.
 */
final class StageRecords {
  /**
   * How a volume was staged.
   *
   * @param path of the staging mount as in the mount table; empty for raw block
   */
  record Stage(String path, boolean readOnly) {
    static final Stage BLOCK = new Stage("", false);

    /** Raw block volumes have no staging mount. */
    static Stage of(Optional<MountEntry> mount) {
      return mount.map(it -> new Stage(it.mountPoint(), it.isReadOnly())).orElse(BLOCK);
    }

    boolean isAt(Path stagingPath) {
      return path.equals(MountTable.normal(stagingPath));
    }
  }

  private static final String PATH = "path";
  private static final String READ_ONLY = "readOnly";
  private static final String FORCED_SYNC = "forcedSync";
  private static final String WRITABLE = "writable.";
  private static final String REBOUND = "rebound.";
  private static final Pattern FILE_NAME = Pattern.compile("\\.(.+)\\.(stage|new)");

  private final Path folder;

  StageRecords(Path folder) {
    this.folder = folder;
  }

  Optional<Stage> stage(VolumeId volume) throws IOException {
    Properties record = read(volume);
    return Optional.ofNullable(record.getProperty(PATH))
        .map(path -> new Stage(path, Boolean.parseBoolean(record.getProperty(READ_ONLY))));
  }

  void staged(VolumeId volume, Stage stage) throws IOException {
    update(
        volume,
        record -> {
          record.setProperty(PATH, stage.path());
          record.setProperty(READ_ONLY, Boolean.toString(stage.readOnly()));
        });
  }

  /** Whether the option {@code sync} of the mount is Ashlar's own, and so to be undone. */
  boolean isForcedSync(VolumeId volume) throws IOException {
    return read(volume).containsKey(FORCED_SYNC);
  }

  void forceSync(VolumeId volume, boolean forced) throws IOException {
    update(volume, record -> record.compute(FORCED_SYNC, (_, _) -> forced ? "true" : null));
  }

  void unstaged(VolumeId volume) throws IOException {
    Files.deleteIfExists(temporary(volume));
    Files.deleteIfExists(file(volume));
  }

  List<VolumeId> volumes() throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files
          .map(file -> FILE_NAME.matcher(file.getFileName().toString()))
          .filter(Matcher::matches)
          .flatMap(name -> Requests.volumeId(name.group(1)).stream())
          .toList();
    } catch (NoSuchFileException none) {
      return List.of();
    }
  }

  /** The numbers of the dead devices that this target showed before it was rebound. */
  List<String> formerDevices(VolumeId volume, String target) throws IOException {
    String devices = read(volume).getProperty(REBOUND + target);
    return devices == null ? List.of() : List.of(devices.split(" "));
  }

  void rebound(VolumeId volume, Path target, String formerDevice) throws IOException {
    update(
        volume,
        record ->
            record.merge(REBOUND + MountTable.normal(target), formerDevice, (a, b) -> a + " " + b));
  }

  void publishedWritable(VolumeId volume, Path target) throws IOException {
    update(volume, record -> record.setProperty(WRITABLE + MountTable.normal(target), "true"));
  }

  boolean isPublishedWritable(VolumeId volume, Path target) throws IOException {
    return read(volume).containsKey(WRITABLE + MountTable.normal(target));
  }

  void unpublished(VolumeId volume, Path target) throws IOException {
    update(
        volume,
        record -> {
          record.remove(REBOUND + MountTable.normal(target));
          record.remove(WRITABLE + MountTable.normal(target));
        });
  }

  private Properties read(VolumeId volume) throws IOException {
    try (InputStream in = Files.newInputStream(file(volume))) {
      Properties record = new Properties();
      record.load(in);
      return record;
    } catch (NoSuchFileException | IllegalArgumentException missingOrCorrupt) {
      return new Properties();
    }
  }

  private void update(VolumeId volume, Consumer<Properties> change) throws IOException {
    Properties record = read(volume);
    Map<Object, Object> before = Map.copyOf(record);
    change.accept(record);
    if (Map.copyOf(record).equals(before)) {
      return;
    }
    Files.createDirectories(folder);
    Path next = temporary(volume);
    try (OutputStream out = Files.newOutputStream(next)) {
      record.store(out, null);
    }
    Files.move(next, file(volume), StandardCopyOption.ATOMIC_MOVE);
  }

  private Path file(VolumeId volume) {
    return folder.resolve("." + volume + ".stage");
  }

  private Path temporary(VolumeId volume) {
    return folder.resolve("." + volume + ".new");
  }
}
