package io.ashlar.node.backup;

import io.ashlar.backup.BackupException;
import io.ashlar.backup.BackupReader;
import io.ashlar.backup.BlockSource;
import io.ashlar.backup.Manifest;
import io.ashlar.backup.Meter;
import io.ashlar.backup.ObjectStore;
import io.ashlar.backup.Pack;
import io.ashlar.backup.PackDecoder;
import io.ashlar.backup.ReadLease;
import io.ashlar.backup.Repository;
import io.ashlar.backup.SnapshotSource;
import io.ashlar.codec.DataKey;
import io.ashlar.control.v1.FileQuery;
import io.ashlar.control.v1.ReadFilesReply;
import io.ashlar.control.v1.ReadFilesRequest;
import io.ashlar.control.v1.TargetAccess;
import io.ashlar.node.mount.FileSystemKind;
import io.ashlar.progress.Dependencies;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A mounted backup or snapshot, and the {@link FileTree} process that reads it. Blocks, and belongs
 * to one thread.
 */
final class OpenFiles implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(OpenFiles.class);
  private final Deque<AutoCloseable> parts = new ArrayDeque<>();
  private final PointDevice device;
  private final Process reader;

  OpenFiles(DataMover mover, Dependencies dependencies, ReadFilesRequest request)
      throws IOException {
    Manifest point = Manifest.parse(request.getPoint().getManifest());
    FileSystemKind kind =
        PointDevice.fileSystemOf(point)
            .orElseThrow(() ->
                BackupException.permanent(
                    "it has no file system that Ashlar mounts: restore it, or open it as a"
                        + " device with 'backup mount'"));
    Optional<DataKey> key = TargetStores.key(request.getPoint().getDataKey());
    try {
      BlockSource source =
          request.hasTarget()
              ? backup(request.getTarget(), dependencies, point)
                  .open(key, mover.devices().scratch())
              : snapshot(mover, point, key);
      device = kept(mover.devices().open("files-" + UUID.randomUUID(), point, kept(source)));
      // It exits at the end of its input, so also when this process dies.
      reader =
          new ProcessBuilder(
                  Confinement.FILE_READER.wrap(
                      Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                      "-Xmx32m",
                      "-XX:+UseSerialGC",
                      "-XX:-UsePerfData",
                      "-XX:TieredStopAtLevel=1",
                      "-Xlog:disable",
                      "--sun-misc-unsafe-memory-access=allow",
                      "-cp",
                      System.getProperty("java.class.path"),
                      FileTree.class.getName(),
                      device.mount(kind).toString()))
              .redirectError(ProcessBuilder.Redirect.INHERIT)
              .start();
      parts.push(reader::destroyForcibly);
    } catch (IOException | RuntimeException failed) {
      close();
      throw failed;
    }
  }

  private BackupReader backup(TargetAccess target, Dependencies dependencies, Manifest backup) {
    ObjectStore store = kept(new ObservedTarget(target, dependencies, () -> {}));
    Repository repository = TargetStores.repository(store, target);
    if (!target.getReadOnly()) {
      try {
        parts.push(new ReadLease(store, backup.id()));
      } catch (BackupException refused) { // a full bucket must stay readable
        LOG.warn(
            "event=lease_not_taken backup={} reason=\"{}\"", backup.id(), refused.getMessage());
      }
    }
    return new BackupReader(repository, backup, new Meter(0));
  }

  private static BlockSource snapshot(DataMover mover, Manifest point, Optional<DataKey> key) {
    SnapshotSource snapshot =
        mover.snapshot(point.volume().id(), point.snapshot().number(), point.snapshot().version());
    PackDecoder decoder = new PackDecoder(key.map(point.volume()::unlock));
    return (first, count, sink) -> {
      ByteBuffer pack = ByteBuffer.allocate(Pack.bytesFor(count));
      SnapshotSource.Section.covering(first, count).forEach(it -> snapshot.read(it, pack));
      Pack.parse(pack.flip(), first, first + count)
          .forEach(run -> decoder.decode(run, _ -> true, sink));
    };
  }

  private <T extends AutoCloseable> T kept(T part) {
    parts.push(part);
    return part;
  }

  ReadFilesReply read(FileQuery query) throws IOException {
    query.writeDelimitedTo(reader.getOutputStream());
    reader.getOutputStream().flush();
    ReadFilesReply reply = ReadFilesReply.parseDelimitedFrom(reader.getInputStream());
    device.requireIntact();
    if (reply == null) {
      throw new IOException("the process that reads the files has exited");
    }
    return reply;
  }

  @Override
  public void close() {
    while (!parts.isEmpty()) {
      try {
        parts.pop().close();
      } catch (Exception failed) {
        LOG.warn("event=open_backup_not_closed", failed);
      }
    }
  }
}
