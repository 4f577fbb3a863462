package io.ashlar.cli.copy;

import io.ashlar.cli.view.ProgressLine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Makes one directory tree equal to another, with rsync. */
public record FileCopy(Path source, Path target, ProgressLine progress) {
  private static final List<String> RSYNC =
      List.of(
          "rsync",
          "--archive",
          "--numeric-ids",
          "--hard-links",
          "--acls",
          "--xattrs",
          "--sparse",
          "--modify-window=-1", // compare nanoseconds
          "--inplace",
          "--delete-before", // the target may have no space for a second copy of anything
          "--filter=-x system.*",
          "--filter=-x security.selinux"); // the kubelet labels the volume

  /** Files that change or vanish meanwhile cause these. */
  private static final Set<Integer> PARTIAL_TRANSFER = Set.of(23, 24);

  private static final int LIVE_PASSES_MAX = 3;
  private static final Duration SHORT_PASS = Duration.ofSeconds(30);

  /** While the source changes. Passes are repeated so that the last one has little to do. */
  public void copyLive() throws IOException, InterruptedException {
    for (int pass = 1; pass <= LIVE_PASSES_MAX; pass++) {
      long start = System.nanoTime();
      transfer("pass " + pass, PARTIAL_TRANSFER);
      if (System.nanoTime() - start < SHORT_PASS.toNanos()) {
        return;
      }
    }
  }

  /** With the source at rest. Returns only if both trees have the same content and metadata. */
  public void copyAndVerify() throws IOException, InterruptedException {
    transfer("last pass", Set.of());
    if (differences().isEmpty()) {
      return;
    }
    // A write through mmap can leave size and time as they were.
    transfer("repair", Set.of(), "--checksum");
    List<String> differences = differences();
    if (!differences.isEmpty()) {
      throw new IOException("the copy differs from the source: " + String.join(", ", differences));
    }
  }

  private void transfer(String label, Set<Integer> tolerated, String... options)
      throws IOException, InterruptedException {
    progress.showNow(label + ": listing the files");
    breakStaleLinks();
    Tool.run(
        rsync(Stream.concat(Stream.of("--info=progress2", "--human-readable"), Stream.of(options))),
        tolerated,
        line ->
            progress.show(
                label + ": " + line.strip().replaceAll(" +", " ").replaceFirst(" \\(xfr.*", "")));
    Tool.run(List.of("sync", "--file-system", target.toString()), Set.of(), _ -> {});
  }

  /** The first few. */
  private List<String> differences() throws IOException, InterruptedException {
    progress.showNow("comparing the checksums of all files");
    List<String> found = new ArrayList<>();
    Tool.run(
        rsync(Stream.of("--checksum", "--dry-run", "--itemize-changes")),
        Set.of(),
        line -> Tool.keepFirst(found, line));
    return found;
  }

  /** rsync keeps a hard link that the source no longer has, and would write both files into it. */
  private void breakStaleLinks() throws IOException {
    Map<Object, List<Path>> linked = new HashMap<>();
    try (Stream<Path> files =
        Files.find(target, Integer.MAX_VALUE, (_, attributes) -> !attributes.isDirectory())) {
      for (Path file : (Iterable<Path>) files::iterator) {
        Map<String, Object> stat =
            Files.readAttributes(file, "unix:nlink,ino", LinkOption.NOFOLLOW_LINKS);
        if ((int) stat.get("nlink") > 1) {
          linked.computeIfAbsent(stat.get("ino"), _ -> new ArrayList<>()).add(file);
        }
      }
    }
    for (List<Path> names : linked.values()) {
      Optional<Object> inode = sourceInode(names.getFirst());
      for (Path name : names.subList(1, names.size())) {
        if (!sourceInode(name).equals(inode)) {
          Files.delete(name);
        }
      }
    }
  }

  private Optional<Object> sourceInode(Path inTarget) {
    try {
      return Optional.of(
          Files.getAttribute(
              source.resolve(target.relativize(inTarget)), "fileKey", LinkOption.NOFOLLOW_LINKS));
    } catch (IOException gone) {
      return Optional.empty();
    }
  }

  private List<String> rsync(Stream<String> options) {
    return Stream.of(
            RSYNC.stream(),
            options,
            Stream.of(source.toAbsolutePath() + "/", target.toAbsolutePath() + "/"))
        .flatMap(words -> words)
        .toList();
  }
}
