package io.ashlar.sanity.bench;

import io.ashlar.sanity.cluster.Commands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;

/**
 * A PostgreSQL server under pgbench's TPC-B-like load.
 *
 * @param script the command that runs {@code deploy/dev/lib/bench-postgres} on the server's node
 */
record Pgbench(List<String> script, Path root, String name) {
  private static final Pattern TPS = Pattern.compile("tps = ([0-9.]+)");
  private static final long BYTES_PER_SCALE = 16L << 20;

  /** At least one branch per client, so that row locks do not dominate. */
  private static final long SCALE_MAX = 10;

  void start(Path data, long sizeBytes) throws IOException, InterruptedException {
    var _ =
        run(
            "start",
            data.toString(),
            Long.toString(Math.clamp(sizeBytes / BYTES_PER_SCALE, 1, SCALE_MAX)));
  }

  Sample measure(int clients, int seconds) throws IOException, InterruptedException {
    Bench.settle();
    String output =
        run("pgbench", "--no-vacuum", "--log", "--client=" + clients, "--time=" + seconds);
    Matcher tps = TPS.matcher(output);
    double[] micros = takeLatencies();
    if (!tps.find() || micros.length == 0) {
      throw new IOException("pgbench completed no transaction: " + output);
    }
    return new Sample(
        Double.parseDouble(tps.group(1)),
        Double.NaN,
        micros[micros.length / 2],
        micros[(int) (micros.length * 0.99)],
        micros[(int) (micros.length * 0.999)]);
  }

  /** The sorted third column of the transaction log, which is then deleted. */
  private double[] takeLatencies() throws IOException {
    DoubleStream.Builder micros = DoubleStream.builder();
    try (var logs = Files.newDirectoryStream(root.resolve("tmp").resolve(name), "pgbench_log.*")) {
      for (Path log : logs) {
        try (Stream<String> lines = Files.lines(log)) {
          lines.forEach(line -> micros.add(Double.parseDouble(line.split(" ", 4)[2])));
        }
        Files.delete(log);
      }
    }
    return micros.build().sorted().toArray();
  }

  private String run(String verb, String... arguments) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(script);
    command.addAll(List.of(verb, root.toString(), name));
    command.addAll(List.of(arguments));
    return Commands.run(Testbed.SETUP_SECONDS, command);
  }
}
