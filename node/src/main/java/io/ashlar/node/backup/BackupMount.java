package io.ashlar.node.backup;

import static io.ashlar.model.Invariants.require;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.util.concurrent.Uninterruptibles;
import io.ashlar.backup.BackupException;
import io.ashlar.backup.BackupReader;
import io.ashlar.backup.BlockSource;
import io.ashlar.backup.Manifest;
import io.ashlar.backup.Meter;
import io.ashlar.backup.ObjectStore;
import io.ashlar.backup.ReadLease;
import io.ashlar.backup.Repository;
import io.ashlar.codec.DataKey;
import io.ashlar.node.frontend.fuse.FuseOptions;
import io.ashlar.node.mount.FileSystemKind;
import io.ashlar.node.mount.MountTable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;

/** Serves a backup at a path until that is unmounted, or the process is told to end. */
record BackupMount(
    ObjectStore store, Repository repository, Manifest backup, Consumer<String> notes) {
  /** On a disk, and only root can create it. */
  private static final Path SCRATCH = Path.of("/var/cache/ashlar-backup");

  private static final Duration POLL = Duration.ofMillis(500);
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(30);

  void serve(Optional<DataKey> key, Path path, boolean asDevice) {
    Optional<FileSystemKind> kind = PointDevice.fileSystemOf(backup).filter(_ -> !asDevice);
    require(
        asDevice || kind.isPresent(),
        "the backup has no file system that Ashlar mounts: add --device to get a block device");
    require(
        !asDevice || !Files.exists(path, LinkOption.NOFOLLOW_LINKS),
        "%s exists: name a new path for the link to the device",
        path);
    CountDownLatch closed = new CountDownLatch(1);
    Thread serving = Thread.currentThread();
    Runtime.getRuntime()
        .addShutdownHook(
            new Thread(() -> {
              serving.interrupt();
              var _ = Uninterruptibles.awaitUninterruptibly(closed, CLOSE_TIMEOUT);
            }));
    try {
      require(
          asDevice
              || (!MountTable.read().isMounted(path)
                  && Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)),
          "%s is not a directory, or is a mount point already: create or unmount it",
          path);
      open(key, Path.of(MountTable.normal(path)), kind);
    } catch (IOException failed) {
      throw BackupException.permanent(
          "cannot mount the backup: %s. It takes root, FUSE and loop devices.",
          failed.getMessage());
    } finally {
      closed.countDown();
    }
  }

  private void open(Optional<DataKey> key, Path path, Optional<FileSystemKind> kind)
      throws IOException {
    // Named after the path, so that repeating a command that was killed removes its device.
    String name = "mount-" + UUID.nameUUIDFromBytes(path.toString().getBytes(UTF_8));
    PointDevices devices =
        new PointDevices(FuseOptions.of("backup", SCRATCH, Path.of("/dev/ashlar-backup")));
    try (FileChannel lock =
        FileChannel.open(
            devices.scratch().resolve(name + ".lock"),
            StandardOpenOption.CREATE,
            StandardOpenOption.WRITE)) {
      require(lock.tryLock() != null, "another command is serving %s", path);
      try (var _ = lease().orElse(null);
          BlockSource source =
              new BackupReader(repository, backup, new Meter(0)).open(key, devices.scratch());
          PointDevice device = devices.open(name, backup, source)) {
        if (kind.isPresent()) {
          device.mount(kind.get(), path);
        } else {
          Files.createSymbolicLink(path, device.path());
        }
        notes.accept(
            "backup %s is open at %s. Press Ctrl-C or %s it to close the backup."
                .formatted(backup.name(), path, kind.isPresent() ? "unmount" : "remove"));
        awaitRemoval(path);
        if (kind.isEmpty() && Files.isSymbolicLink(path)) {
          Files.delete(path);
        }
        device.requireIntact();
      }
    }
  }

  private static void awaitRemoval(Path path) throws IOException {
    try {
      while (MountTable.read().isMounted(path) || Files.isSymbolicLink(path)) {
        Thread.sleep(POLL);
      }
    } catch (InterruptedException signalled) {
      // The caller closes the backup.
    }
  }

  private Optional<ReadLease> lease() {
    try {
      return Optional.of(new ReadLease(store, backup.id()));
    } catch (BackupException refused) {
      notes.accept(
          "warning: the backup is not held, so retention may delete it: " + refused.getMessage());
      return Optional.empty();
    }
  }
}
