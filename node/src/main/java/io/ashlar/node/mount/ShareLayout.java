package io.ashlar.node.mount;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * A shared volume exports a subdirectory, which hides the server's recovery state from clients. A
 * clone or restore can have another access mode than its source, so its first mount converts the
 * layout.
 */
public final class ShareLayout {
  private static final String HOME = ".ashlar-nfs";
  private static final Duration TIMEOUT = Duration.ofMinutes(10);

  private ShareLayout() {}

  public static Path export(Path mountPoint) {
    return mountPoint.resolve(HOME, "export");
  }

  public static Path recovery(Path mountPoint, String volume) {
    return mountPoint.resolve(HOME, "recovery-" + volume);
  }

  /** Idempotent and crash-safe. No workload may be using the file system. */
  public static void share(Path mountPoint, String volume, String squash) throws IOException {
    run("share", mountPoint.toString(), volume, squash);
  }

  /** The inverse of {@link #share}; changes nothing on a file system that was never shared. */
  public static void unshare(Path mountPoint) throws IOException {
    run("unshare", mountPoint.toString());
  }

  /** In a child process, because the daemon must not wait for a device that it serves. */
  private static void run(String... arguments) throws IOException {
    List<String> command = new ArrayList<>(List.of("bash", "-c", script(), "share-layout"));
    command.addAll(List.of(arguments));
    String what = "moving the files of " + arguments[1] + " for its access mode";
    ChildProcess.Result result;
    try {
      result = ChildProcess.run(TIMEOUT, command);
    } catch (CommandException timedOut) { // its message would quote the script
      throw new CommandException(
          what + " timed out; a retry continues it", CommandException.TIMED_OUT);
    }
    if (!result.isOk()) {
      throw new CommandException(what + " failed: " + result.said(), result.exitCode());
    }
  }

  private static String script() throws IOException {
    try (InputStream in = ShareLayout.class.getResourceAsStream("share-layout.sh")) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }
}
