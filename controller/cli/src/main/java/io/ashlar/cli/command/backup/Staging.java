package io.ashlar.cli.command.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.cli.support.ExitCodes;
import io.ashlar.cli.support.Failure;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.UUID;

/**
 * The directory of an unfinished copy, beside its destination. The destination appears only at the
 * end, so a repeated command resolves it in the same way and finds this directory again.
 */
final class Staging implements AutoCloseable {
  private final Path root;

  /** Holds the id of the backup or snapshot, and the lock. */
  private final FileChannel sourceFile;

  /**
   * @param copy tells this copy from others into the same directory
   */
  Staging(Path parent, String copy) throws IOException {
    root =
        parent.resolve(
            "ashlar-%.13s.partial".formatted(UUID.nameUUIDFromBytes(copy.getBytes(UTF_8))));
    if (Files.exists(root, LinkOption.NOFOLLOW_LINKS)) {
      requireOwn(root);
    } else if (root.getFileSystem().supportedFileAttributeViews().contains("posix")) {
      Files.createDirectory(
          root, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    } else {
      Files.createDirectory(root);
    }
    sourceFile =
        FileChannel.open(
            root.resolve("source"),
            StandardOpenOption.CREATE,
            StandardOpenOption.READ,
            StandardOpenOption.WRITE);
  }

  /** The name is predictable, so in a shared directory another user could have prepared it. */
  private static void requireOwn(Path root) throws IOException {
    Path own = Files.createTempFile(root.getParent(), "ashlar-", ".owner");
    try {
      if (!Files.isDirectory(root, LinkOption.NOFOLLOW_LINKS)
          || !Files.getOwner(root, LinkOption.NOFOLLOW_LINKS).equals(Files.getOwner(own))) {
        throw new FileAlreadyExistsException(root.toString());
      }
    } finally {
      Files.delete(own);
    }
  }

  /** Locks the directory for this backup or snapshot. Returns whether it continues a copy. */
  boolean claim(String source) throws IOException, Failure {
    if (sourceFile.tryLock() == null) {
      throw new Failure(
          ExitCodes.FAILED, "another command is copying into " + root, "Wait until it has ended.");
    }
    String earlier = new String(Channels.newInputStream(sourceFile).readAllBytes(), UTF_8);
    if (earlier.isEmpty()) {
      sourceFile.write(UTF_8.encode(source));
      sourceFile.force(true);
    } else if (!earlier.equals(source)) {
      throw new Failure(
          ExitCodes.FAILED,
          "%s holds an unfinished copy from %s, not from %s".formatted(root, earlier, source),
          "Name %s to continue that copy, or delete the directory.".formatted(earlier));
    }
    return !earlier.isEmpty();
  }

  Path root() {
    return root;
  }

  /** Holds the files that are complete. */
  Path files() throws IOException {
    return Files.createDirectories(root.resolve("files"));
  }

  /** Where the files wait for their move to the destination, once all are complete. */
  Path finished() {
    return root.resolve("finished");
  }

  /** Call when all files have been moved out. */
  void remove() throws IOException {
    close();
    Files.deleteIfExists(finished());
    Files.delete(root.resolve("source"));
    Files.delete(root);
  }

  @Override
  public void close() throws IOException {
    sourceFile.close();
  }
}
