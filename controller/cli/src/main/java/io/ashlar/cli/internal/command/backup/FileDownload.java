package io.ashlar.cli.internal.command.backup;

import static io.ashlar.model.Invariants.require;

import io.ashlar.cli.internal.ExitCodes;
import io.ashlar.cli.internal.Failure;
import io.ashlar.cli.internal.client.generated.FileContent;
import io.ashlar.cli.internal.client.generated.FileInfo;
import io.ashlar.cli.internal.client.generated.FileRead;
import io.ashlar.cli.internal.view.ProgressLine;
import io.ashlar.cli.internal.view.Terminal;
import io.ashlar.internal.text.RawPaths;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.Base64;

/**
 * Copies remote files to this machine. It creates every path that it writes to, so no link or name
 * in a backup can lead it out of the destination.
 */
record FileDownload(RemoteFiles files, ProgressLine progress, PrintWriter notes) {
  void to(String path, Path destination) throws Failure, InterruptedException, IOException {
    FileContent first = read(path, 0);
    if (!Files.isDirectory(destination)) {
      copy(path, first, destination);
    } else if (first.file().name().isEmpty()) {
      copyEntries(path, first, destination);
    } else {
      copy(path, first, child(destination, first.file()));
    }
  }

  void toStream(String path, OutputStream out) throws Failure, InterruptedException, IOException {
    FileContent first = read(path, 0);
    require(
        first.file().type().equals("file"), "only a regular file can be copied to standard output");
    transfer(path, first, out);
  }

  private FileContent read(String path, long offset) throws Failure, InterruptedException {
    return files.read(FileRead.builder().path(path).offset(offset));
  }

  private static Path child(Path directory, FileInfo file) {
    Path name = RawPaths.parse(file.name());
    require(
        name.getRoot() == null && name.getNameCount() == 1 && !name.toString().matches("\\.{0,2}"),
        "invalid file name '%s'",
        file.name());
    return directory.resolve(name);
  }

  private void copy(String path, FileContent first, Path to)
      throws Failure, InterruptedException, IOException {
    if (Files.exists(to, LinkOption.NOFOLLOW_LINKS)) {
      throw new FileAlreadyExistsException(to.toString());
    }
    switch (first.file().type()) {
      case "directory" -> {
        setMode(Files.createDirectory(to), 0700);
        copyEntries(path, first, to);
        setAttributes(to, first.file());
      }
      case "file" -> copyFile(path, first, to);
      case "link" -> Files.createSymbolicLink(to, RawPaths.parse(first.file().linkTarget()));
      default ->
          notes.println(
              Terminal.printable("warning: skipped the special file " + RawPaths.decode(path)));
    }
  }

  private void copyEntries(String path, FileContent first, Path to)
      throws Failure, InterruptedException, IOException {
    for (FileInfo entry : files.entries(path, first)) {
      String below = path.replaceFirst("/$", "") + "/" + entry.name();
      copy(below, read(below, 0), child(to, entry));
    }
  }

  /** The file gets its name only when it is complete. */
  private void copyFile(String path, FileContent first, Path to)
      throws Failure, InterruptedException, IOException {
    Path partial = Files.createTempFile(to.toAbsolutePath().getParent(), "ashlar-", ".partial");
    try {
      try (OutputStream out = Files.newOutputStream(partial)) {
        transfer(path, first, out);
      }
      setAttributes(partial, first.file());
      Files.move(partial, to);
    } finally {
      Files.deleteIfExists(partial);
    }
  }

  private void transfer(String path, FileContent first, OutputStream out)
      throws Failure, InterruptedException, IOException {
    long size = first.file().sizeBytes();
    for (long done = 0; done < size; ) {
      byte[] data = Base64.getDecoder().decode((done == 0 ? first : read(path, done)).data());
      if (data.length == 0) {
        throw new Failure(
            ExitCodes.FAILED,
            RawPaths.decode(path) + " ends before its size",
            "Restore the backup, and check its file system.");
      }
      out.write(data);
      done += data.length;
      if (data.length < size) {
        progress.transfer(RawPaths.decode(first.file().name()), done, size);
      }
    }
  }

  private static void setAttributes(Path path, FileInfo file) throws IOException {
    Files.setLastModifiedTime(path, FileTime.from(Instant.parse(file.modifiedAt())));
    setMode(path, (int) (file.mode() & 0777)); // without set-id bits, because the owner is not kept
  }

  private static void setMode(Path path, int mode) throws IOException {
    if (path.getFileSystem().supportedFileAttributeViews().contains("unix")) {
      Files.setAttribute(path, "unix:mode", mode);
    }
  }
}
