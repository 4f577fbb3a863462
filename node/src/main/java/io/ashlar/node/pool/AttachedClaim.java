package io.ashlar.node.pool;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A pool claim that its holder pod keeps attached to this machine. The pod rewrites {@code
 * NAME.device} with the device's numbers every few seconds. It delays its own end, and so the
 * detach, for as long as the daemon touches {@code NAME.used}. Blocking.
 */
public record AttachedClaim(Path directory, String name, Path device) {
  private static final String DEVICE = ".device";
  private static final Pattern NUMBERS = Pattern.compile("[0-9]{1,7}:[0-9]{1,7}");

  /** After its holder's end, the numbers may be those of another driver's blank volume. */
  private static final Duration LEASE = Duration.ofSeconds(10);

  /** On this machine's devices. */
  public static Optional<AttachedClaim> find(Path directory) throws IOException {
    return find(directory, Path.of("/sys/dev/block"), Path.of("/dev"));
  }

  static Optional<AttachedClaim> find(Path directory, Path byNumber, Path devices)
      throws IOException {
    try {
      for (Path file : announcements(directory)) {
        Duration age =
            Duration.between(Files.getLastModifiedTime(file).toInstant(), Instant.now()).abs();
        String numbers = Files.readString(file).strip();
        if (age.compareTo(LEASE) < 0 && NUMBERS.matcher(numbers).matches()) {
          String name = file.getFileName().toString();
          // A slash in a device's name is an exclamation mark in sysfs.
          String device =
              Files.readSymbolicLink(byNumber.resolve(numbers)).getFileName().toString();
          return Optional.of(
              new AttachedClaim(
                  directory,
                  name.substring(0, name.length() - DEVICE.length()),
                  devices.resolve(device.replace('!', '/'))));
        }
      }
      return Optional.empty();
    } catch (NoSuchFileException detached) {
      return Optional.empty();
    }
  }

  private static List<Path> announcements(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.filter(it -> it.toString().endsWith(DEVICE)).sorted().toList();
    }
  }

  public void markUsed() throws IOException {
    Path mark = Files.writeString(directory.resolve(name + ".used"), "");
    Files.setLastModifiedTime(mark, FileTime.from(Instant.now()));
  }
}
