package io.ashlar.cli.command;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * The requests that this user has sent from this machine without seeing them succeed, as one empty
 * file each. Only the client knows that: the controller cannot tell whether a response arrived.
 */
public record PendingRequests(Path directory) {
  /** Less than a day, so that a daily job never passes as a retry of the previous run. */
  static final Duration LIFETIME = Duration.ofHours(12);

  public static PendingRequests ofUser() {
    return new PendingRequests(
        variable("XDG_STATE_HOME")
            .or(() -> variable("HOME").map(home -> home.resolve(".local/state")))
            .orElseGet(() -> Path.of(System.getProperty("user.home"), ".local/state"))
            .resolve("ashlar/pending"));
  }

  /** A system property of the same name overrides the environment. */
  private static Optional<Path> variable(String name) {
    return Optional.ofNullable(System.getProperty(name, System.getenv(name)))
        .map(Path::of)
        .filter(Path::isAbsolute);
  }

  boolean contains(String request) {
    return isRecent(file(request));
  }

  void add(String request) throws IOException {
    Files.createDirectories(directory);
    try (Stream<Path> files = Files.list(directory)) {
      for (Path expired : files.filter(it -> !isRecent(it)).toList()) {
        Files.deleteIfExists(expired);
      }
    }
    Files.writeString(file(request), "");
  }

  void remove(String request) throws IOException {
    if (Files.exists(file(request))) {
      Files.deleteIfExists(file(request));
    }
  }

  private Path file(String request) {
    return directory.resolve(UUID.nameUUIDFromBytes(request.getBytes(UTF_8)).toString());
  }

  private static boolean isRecent(Path file) {
    try {
      return Files.getLastModifiedTime(file).toInstant().plus(LIFETIME).isAfter(Instant.now());
    } catch (IOException absent) {
      return false;
    }
  }
}
