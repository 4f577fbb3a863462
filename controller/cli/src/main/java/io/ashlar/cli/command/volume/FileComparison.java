package io.ashlar.cli.command.volume;

import io.ashlar.cli.client.generated.FileInfo;
import io.ashlar.cli.client.generated.FileRead;
import io.ashlar.cli.command.RemoteFiles;
import io.ashlar.cli.support.ExitCodes;
import io.ashlar.cli.support.Failure;
import io.ashlar.cli.view.ProgressLine;
import io.ashlar.text.RawPaths;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Compares two directory trees by their metadata. Reads no file content. */
final class FileComparison {
  /**
   * A file as it is afterwards, or as it was before its deletion.
   *
   * @param path percent-encoded
   */
  record Difference(String change, String path, String type, long sizeBytes, String modifiedAt) {}

  private final RemoteFiles older;
  private final RemoteFiles newer;
  private final ProgressLine progress;
  private final List<Difference> differences = new ArrayList<>();
  private long compared;

  private FileComparison(RemoteFiles older, RemoteFiles newer, ProgressLine progress) {
    this.older = older;
    this.newer = newer;
    this.progress = progress;
  }

  /** The differences at and below a percent-encoded path, depth first. */
  static List<Difference> below(
      String path, RemoteFiles older, RemoteFiles newer, ProgressLine progress)
      throws Failure, InterruptedException {
    Optional<FileInfo> before = older.find(path);
    Optional<FileInfo> after = newer.find(path);
    if (before.isEmpty() && after.isEmpty()) {
      throw new Failure(ExitCodes.NOT_FOUND, "neither restore point has " + RawPaths.decode(path));
    }
    FileComparison comparison = new FileComparison(older, newer, progress);
    comparison.compare(path, before, after);
    return comparison.differences;
  }

  /** Empty if nothing has changed. */
  static Optional<String> change(Optional<FileInfo> before, Optional<FileInfo> after) {
    if (before.map(FileComparison::metadata).equals(after.map(FileComparison::metadata))) {
      return Optional.empty();
    }
    return Optional.of(before.isEmpty() ? "added" : after.isEmpty() ? "deleted" : "changed");
  }

  private static List<Object> metadata(FileInfo file) {
    return List.of(
        permissions(file), file.type(), file.sizeBytes(), file.modifiedAt(), file.linkTarget());
  }

  private static List<Long> permissions(FileInfo file) {
    return List.of(file.mode(), file.uid(), file.gid());
  }

  private static boolean isDirectory(Optional<FileInfo> file) {
    return file.filter(it -> it.type().equals("directory")).isPresent();
  }

  private void compare(String path, Optional<FileInfo> before, Optional<FileInfo> after)
      throws Failure, InterruptedException {
    progress.tally("Paths compared: " + ++compared);
    FileInfo file = after.or(() -> before).orElseThrow();
    // A directory's size and time only repeat what its entries show.
    boolean sameDirectory =
        isDirectory(before)
            && isDirectory(after)
            && permissions(before.orElseThrow()).equals(permissions(file));
    if (!sameDirectory) {
      change(before, after)
          .ifPresent(it ->
              differences.add(
                  new Difference(it, path, file.type(), file.sizeBytes(), file.modifiedAt())));
    }
    Map<String, FileInfo> oldEntries = isDirectory(before) ? entries(older, path) : Map.of();
    Map<String, FileInfo> newEntries = isDirectory(after) ? entries(newer, path) : Map.of();
    Set<String> names = new TreeSet<>(oldEntries.keySet());
    names.addAll(newEntries.keySet());
    for (String name : names) {
      compare(
          path + (path.endsWith("/") ? "" : "/") + name,
          Optional.ofNullable(oldEntries.get(name)),
          Optional.ofNullable(newEntries.get(name)));
    }
  }

  private static Map<String, FileInfo> entries(RemoteFiles files, String path)
      throws Failure, InterruptedException {
    Map<String, FileInfo> byName = new HashMap<>();
    files
        .entries(path, files.read(FileRead.builder().path(path)))
        .forEach(it -> byName.put(it.name(), it));
    return byName;
  }
}
