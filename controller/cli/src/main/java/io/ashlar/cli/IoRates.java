package io.ashlar.cli;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A volume's I/O between two samples of its counters. Pure. */
record IoRates(
    String id, String volume, String node, Rate read, Rate write, Rate flush, long errors) {
  /** The latency is the mean. */
  record Rate(double iops, long bytesPerSecond, double latencyMillis) {
    private static Rate between(JsonNode before, JsonNode after, double seconds) {
      long ops = delta(before, after, "/ops");
      return new Rate(
          ops / seconds,
          (long) (delta(before, after, "/bytes") / seconds),
          ops == 0 ? 0 : delta(before, after, "/nanos") / 1e6 / ops);
    }
  }

  /** Omits volumes whose samples are not comparable: new, moved, or with reset counters. */
  static List<IoRates> between(JsonNode before, JsonNode after) {
    Map<JsonNode, JsonNode> earlier =
        before.valueStream().collect(Collectors.toMap(it -> it.path("id"), it -> it));
    return after
        .valueStream()
        .flatMap(
            now ->
                Stream.ofNullable(earlier.get(now.path("id")))
                    .filter(then -> comparable(then, now))
                    .map(then -> of(then, now)))
        .toList();
  }

  private static boolean comparable(JsonNode before, JsonNode after) {
    return before.path("node").equals(after.path("node"))
        && delta(before, after, "/sampledNanos") > 0
        && Stream.of("/read", "/write", "/flush")
            .flatMap(kind -> Stream.of(kind + "/ops", kind + "/bytes", kind + "/nanos"))
            .allMatch(counter -> delta(before, after, counter) >= 0);
  }

  private static IoRates of(JsonNode before, JsonNode after) {
    double seconds = delta(before, after, "/sampledNanos") / 1e9;
    Function<String, Rate> rate =
        kind -> Rate.between(before.path(kind), after.path(kind), seconds);
    return new IoRates(
        after.path("id").asText(),
        VolumeView.displayName(after),
        after.path("node").asText(),
        rate.apply("read"),
        rate.apply("write"),
        rate.apply("flush"),
        delta(before, after, "/errors"));
  }

  private static long delta(JsonNode before, JsonNode after, String counter) {
    return after.at(counter).asLong() - before.at(counter).asLong();
  }
}
