package io.ashlar.node.pool;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks for disks that changed their names: for a device among all block devices, and for a file in
 * its directory. Reads superblocks only. Blocking.
 */
record DiskSearch(DeviceList devices) {
  private static final Logger LOG = LoggerFactory.getLogger(DiskSearch.class);

  /** An unrelated device that hangs must not keep the node down. */
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  @FunctionalInterface
  interface DeviceList {
    List<Path> get() throws IOException;
  }

  /**
   * @param formerPaths where the disks were
   * @param seen the {@link Sighting#key keys} of what needs no second look
   */
  List<Sighting> near(Collection<Path> formerPaths, Set<String> seen) throws IOException {
    List<Path> places =
        formerPaths.stream()
            .flatMap(path -> Stream.of(path.toAbsolutePath(), Sighting.realPath(path)))
            .toList();
    List<Path> candidates = new ArrayList<>();
    if (places.stream().anyMatch(DiskSearch::isDevice)) {
      candidates.addAll(devices.get());
    }
    Set<Path> folders = new TreeSet<>();
    places.stream()
        .filter(place -> !isDevice(place) && place.getParent() != null)
        .forEach(place -> folders.add(place.getParent()));
    folders.forEach(folder -> candidates.addAll(filesIn(folder)));
    return lookAt(candidates, seen);
  }

  /** Once for each file or device, in parallel. */
  static List<Sighting> lookAt(List<Path> candidates, Set<String> seen) {

    Map<String, CompletableFuture<Sighting>> pending = new LinkedHashMap<>();
    for (Path path : candidates) {
      String key = Sighting.key(path);
      if (!seen.contains(key) && DiskHistory.isStorable(path)) {
        pending.computeIfAbsent(key, _ -> look(path));
      }
    }
    return pending.values().stream().map(CompletableFuture::join).toList();
  }

  static boolean isDevice(Path path) {
    return path.startsWith("/dev") && !path.startsWith("/dev/shm");
  }

  private static CompletableFuture<Sighting> look(Path path) {
    return CompletableFuture.supplyAsync(
            () -> Sighting.at(path),
            task -> Thread.ofPlatform().name("disk-search").daemon().start(task))
        .orTimeout(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
        .exceptionally(failed -> {
          LOG.warn("event=disk_search_skipped path={} reason=\"{}\"", path, failed.toString());
          return new Sighting(path, Sighting.Kind.UNUSABLE, Optional.empty(), "does not respond");
        });
  }

  private static List<Path> filesIn(Path folder) {
    try (Stream<Path> entries = Files.list(folder)) {
      return entries
          .filter(Files::isRegularFile)
          .filter(file -> file.toFile().length() >= DiskSettings.FILE_BYTES_MIN)
          .sorted()
          .toList();
    } catch (IOException | UncheckedIOException unreadable) {
      return List.of();
    }
  }
}
