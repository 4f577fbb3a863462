package io.ashlar.cli.view;

import io.ashlar.cli.client.generated.IoSample;
import io.ashlar.cli.client.generated.IoTotals;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A volume's I/O between two samples of its counters. Pure.
 *
 * @param limitMillis the mean wait for the volume's limits, which comes on top of the latencies
 */
public record IoRates(
    String id,
    String volume,
    String node,
    Rate read,
    Rate write,
    Rate flush,
    long errors,
    double limitMillis) {
  /** The latency is the mean. */
  public record Rate(double iops, long bytesPerSecond, double latencyMillis) {
    private static Rate between(IoTotals before, IoTotals after, double seconds) {
      long ops = after.ops() - before.ops();
      return new Rate(
          ops / seconds,
          (long) ((after.bytes() - before.bytes()) / seconds),
          ops == 0 ? 0 : (after.nanos() - before.nanos()) / 1e6 / ops);
    }
  }

  /** Omits volumes whose samples are not comparable: new, moved, or with reset counters. */
  public static List<IoRates> between(List<IoSample> before, List<IoSample> after) {
    Map<String, IoSample> earlier =
        before.stream().collect(Collectors.toMap(IoSample::id, it -> it));
    return after.stream()
        .flatMap(now ->
            Stream.ofNullable(earlier.get(now.id()))
                .filter(then -> comparable(then, now))
                .map(then -> of(then, now)))
        .toList();
  }

  private static boolean comparable(IoSample before, IoSample after) {
    return before.node().equals(after.node())
        && after.sampledNanos() > before.sampledNanos()
        && isMonotonic(before.read(), after.read())
        && isMonotonic(before.write(), after.write())
        && isMonotonic(before.flush(), after.flush());
  }

  private static boolean isMonotonic(IoTotals before, IoTotals after) {
    return after.ops() >= before.ops()
        && after.bytes() >= before.bytes()
        && after.nanos() >= before.nanos();
  }

  private static IoRates of(IoSample before, IoSample after) {
    double seconds = (after.sampledNanos() - before.sampledNanos()) / 1e9;
    return new IoRates(
        after.id(),
        Claims.nameOr(after.claim(), after.name()),
        after.node(),
        Rate.between(before.read(), after.read(), seconds),
        Rate.between(before.write(), after.write(), seconds),
        Rate.between(before.flush(), after.flush(), seconds),
        after.errors() - before.errors(),
        limitMillis(before, after));
  }

  private static double limitMillis(IoSample before, IoSample after) {
    long requests = requests(after) - requests(before);
    long nanos = after.limitNanos().orElse(0L) - before.limitNanos().orElse(0L);
    return requests == 0 ? 0 : Math.max(0, nanos) / 1e6 / requests;
  }

  private static long requests(IoSample sample) {
    return sample.read().ops() + sample.write().ops() + sample.flush().ops();
  }
}
