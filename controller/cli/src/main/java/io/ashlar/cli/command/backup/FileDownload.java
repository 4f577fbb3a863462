package io.ashlar.cli.command.backup;

import static io.ashlar.model.Invariants.require;

import io.ashlar.cli.client.generated.FileInfo;
import io.ashlar.cli.client.generated.FileRead;
import io.ashlar.cli.command.RemoteFiles;
import io.ashlar.cli.support.ExitCodes;
import io.ashlar.cli.support.Failure;
import io.ashlar.cli.view.ProgressLine;
import io.ashlar.cli.view.Terminal;
import io.ashlar.text.RawPaths;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Copies remote files to this machine, and resumes an interrupted copy. It creates every path that
 * it writes to, so no link or name in a backup can lead it out of the destination.
 */
final class FileDownload {
  private final RemoteFiles files;
  private final ProgressLine progress;
  private final PrintWriter notes;
  private long movedBytes;

  private interface Sink {
    void write(byte[] data) throws IOException;
  }

  /** A remote file, and its name in a local directory. */
  private record Item(String path, FileInfo file, Path name) {}

  FileDownload(RemoteFiles files, ProgressLine progress, PrintWriter notes) {
    this.files = files;
    this.progress = progress;
    this.notes = notes;
  }

  /**
   * @param source the id of the backup or snapshot
   */
  void to(String source, String path, Path destination)
      throws Failure, InterruptedException, IOException {
    FileInfo file = files.read(FileRead.builder().path(path)).file();
    Path to = destination.toAbsolutePath();
    if (!Files.isDirectory(to)) {
      stage(source, List.of(new Item(path, file, to.getFileName())), to.getParent());
    } else if (file.name().isEmpty()) {
      stage(source, rootEntries(path, to), to);
    } else {
      stage(source, List.of(new Item(path, file, nameOf(file))), to);
    }
  }

  /** Leaves out an empty lost+found if the destination, as the root of a volume, has its own. */
  private List<Item> rootEntries(String path, Path to) throws Failure, InterruptedException {
    List<Item> items = new ArrayList<>();
    for (Item item : entries(path)) {
      boolean redundant =
          item.name.toString().equals("lost+found")
              && isDirectory(item)
              && exists(to.resolve(item.name))
              && entries(item.path).isEmpty();
      if (!redundant) {
        items.add(item);
      }
    }
    return items;
  }

  private void stage(String source, List<Item> items, Path parent)
      throws Failure, InterruptedException, IOException {
    String copy =
        items.stream()
            .map(it -> it.path + " " + RawPaths.of(it.name))
            .collect(Collectors.joining(" "));
    try (Staging staging = new Staging(parent, copy)) {
      if (staging.claim(source)) {
        notes.println(Terminal.printable("resuming the copy in " + staging.root()));
      } else {
        requireAbsent(items, parent, staging);
      }
      if (!exists(staging.finished())) {
        copy(items, staging.files(), staging);
        Files.move(staging.files(), staging.finished());
      }
      for (Item item : items) {
        Path staged = staging.finished().resolve(item.name);
        if (exists(staged)) {
          publish(item, staged, parent.resolve(item.name));
        }
      }
      staging.remove();
    }
  }

  private static void requireAbsent(List<Item> items, Path parent, Staging staging)
      throws IOException {
    for (Item item : items) {
      if (exists(parent.resolve(item.name))) {
        staging.remove();
        throw new FileAlreadyExistsException(parent.resolve(item.name).toString());
      }
    }
  }

  private static void publish(Item item, Path staged, Path to) throws IOException {
    if (isDirectory(item)) {
      setMode(staged, 0700); // moving a directory writes to it
      setAttributes(Files.move(staged, to), item.file);
    } else {
      Files.move(staged, to);
    }
  }

  void toStream(String path, OutputStream out) throws Failure, InterruptedException, IOException {
    FileInfo file = files.read(FileRead.builder().path(path)).file();
    require(file.type().equals("file"), "only a regular file can be copied to standard output");
    transfer(path, file, 0, out::write);
  }

  private List<Item> entries(String path) throws Failure, InterruptedException {
    return files.entries(path, files.read(FileRead.builder().path(path))).stream()
        .map(it -> new Item(path.replaceFirst("/$", "") + "/" + it.name(), it, nameOf(it)))
        .toList();
  }

  private static Path nameOf(FileInfo file) {
    Path name = RawPaths.parse(file.name());
    require(
        name.getRoot() == null && name.getNameCount() == 1 && !name.toString().matches("\\.{0,2}"),
        "invalid file name '%s'",
        file.name());
    return name;
  }

  private void copy(List<Item> items, Path directory, Staging staging)
      throws Failure, InterruptedException, IOException {
    // By exact name: where case is ignored, another file must not pass for one that was copied.
    Set<Path> copied = new HashSet<>();
    try (Stream<Path> present = Files.list(directory)) {
      present.forEach(it -> copied.add(it.getFileName()));
    }
    for (Item item : items) {
      Path to = directory.resolve(item.name);
      boolean resumed = copied.remove(item.name);
      if (isDirectory(item)) {
        if (!resumed || !Files.isDirectory(to, LinkOption.NOFOLLOW_LINKS)) {
          Files.createDirectory(to);
        }
        setMode(to, 0700);
        copy(entries(item.path), to, staging);
        setAttributes(to, item.file);
      } else if (!resumed) {
        switch (item.file.type()) {
          case "file" -> copyFile(item, to, staging);
          case "link" -> Files.createSymbolicLink(to, RawPaths.parse(item.file.linkTarget()));
          default ->
              notes.println(
                  Terminal.printable(
                      "warning: skipped the special file " + RawPaths.decode(item.path)));
        }
      }
    }
  }

  /** The file gets its name only when it is complete. */
  private void copyFile(Item item, Path to, Staging staging)
      throws Failure, InterruptedException, IOException {
    try (PartialFile partial = new PartialFile(staging.root(), item.path)) {
      transfer(item.path, item.file, partial.length(), partial::append);
      Path complete = partial.finish();
      setAttributes(complete, item.file);
      Files.move(complete, to);
    }
  }

  private void transfer(String path, FileInfo file, long from, Sink out)
      throws Failure, InterruptedException, IOException {
    long size = file.sizeBytes();
    for (long done = from; done < size; ) {
      byte[] data =
          Base64.getDecoder().decode(files.read(FileRead.builder().path(path).offset(done)).data());
      if (data.length == 0) {
        throw new Failure(
            ExitCodes.FAILED,
            RawPaths.decode(path) + " ends before its size",
            "Restore the backup, and check its file system.");
      }
      out.write(data);
      done += data.length;
      movedBytes += data.length;
      if (data.length < size) {
        progress.transfer(RawPaths.decode(file.name()), done, size, movedBytes);
      }
    }
  }

  private static boolean isDirectory(Item item) {
    return item.file.type().equals("directory");
  }

  private static boolean exists(Path path) {
    return Files.exists(path, LinkOption.NOFOLLOW_LINKS);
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
