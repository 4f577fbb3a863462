package io.ashlar.sanity.bench;

import io.ashlar.sanity.cluster.Commands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Samples a node daemon's Java, native and kernel code with perf(1). */
final class Profiler {
  private static final long COMMAND_SECONDS = 120;

  private Profiler() {}

  static void requirePerf() throws IOException, InterruptedException {
    try {
      var _ = run("perf", "--version");
    } catch (IOException missing) {
      throw new IOException(
          "--profile needs perf. Install it: apt-get install linux-perf", missing);
    }
  }

  /** Runs the trial once more, and writes the daemon's CPU time by thread, library and symbol. */
  static void profile(long daemon, Trial trial, int seconds, Path report)
      throws IOException, InterruptedException {
    String pid = Long.toString(daemon);
    Path data = Path.of(report + ".data");
    // perf records until cat sees the end of its input.
    Process perf =
        new ProcessBuilder(
                "perf",
                "record",
                "-N",
                "-e",
                "cpu-clock",
                "-F",
                "1999",
                "-p",
                pid,
                "-o",
                data.toString(),
                "--",
                "cat")
            .redirectErrorStream(true)
            .redirectOutput(report.toFile())
            .start();
    try (var _ = perf.getOutputStream()) {
      var _ = trial.run(seconds);
    }
    if (!perf.waitFor(COMMAND_SECONDS, TimeUnit.SECONDS) || perf.exitValue() != 0) {
      perf.destroyForcibly();
      throw new IOException("perf record failed: " + Files.readString(report));
    }
    Files.writeString(report, summarise(pid, data));
    Files.delete(data);
  }

  private static String summarise(String pid, Path data) throws IOException, InterruptedException {
    String innerPid = run("awk", "/^NSpid:/ { print $NF }", "/proc/" + pid + "/status");
    try {
      var _ = run(System.getProperty("java.home") + "/bin/jcmd", pid, "Compiler.perfmap");
      StringBuilder text = new StringBuilder();
      for (String keys : List.of("comm,dso", "comm,symbol")) {
        text.append(
                run(
                    "perf",
                    "report",
                    "-q",
                    "-n",
                    "--stdio",
                    "--percent-limit=0.1",
                    "--sort=" + keys,
                    "--input=" + data))
            .append("\n\n");
      }
      return text.toString();
    } finally {
      // Nodes share /tmp, and another node's daemon can have the same PID in its namespace.
      Files.deleteIfExists(Path.of("/tmp/.java_pid" + innerPid));
      Files.deleteIfExists(Path.of("/tmp/perf-" + innerPid + ".map"));
    }
  }

  private static String run(String... command) throws IOException, InterruptedException {
    return Commands.run(COMMAND_SECONDS, List.of(command));
  }
}
