package io.ashlar.cli.bench;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** The state of a load. Each report is complete, so a pod's last log line is enough. */
public record BenchProgress(Phase phase, String activity, List<BenchResult> results) {
  private static final ObjectMapper JSON = new ObjectMapper();

  /** While it measures, the activity is the workload's title. */
  public enum Phase {
    PREPARING,
    MEASURING,
    FINISHED
  }

  public static BenchProgress preparing(String activity) {
    return new BenchProgress(Phase.PREPARING, activity, List.of());
  }

  public String toLine() {
    return JSON.valueToTree(this).toString();
  }

  /** Empty for any other line, such as a warning of the JVM. */
  static Optional<BenchProgress> parse(String line) {
    try {
      return Optional.ofNullable(JSON.readValue(line, BenchProgress.class));
    } catch (IOException other) {
      return Optional.empty();
    }
  }
}
