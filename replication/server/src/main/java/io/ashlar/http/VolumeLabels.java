package io.ashlar.http;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Adds the labels {@code namespace} and {@code claim} to per-volume series at scrape time. A
 * meter's tags are immutable, but a volume's claim can become known or change while its counters
 * run.
 */
public final class VolumeLabels {
  private static final Pattern SERIES =
      Pattern.compile("ashlar_(?:volume|replica)_\\w+\\{(?:[^}\n]*,)?volume=\"([^\"]+)\"");

  /** A PersistentVolumeClaim. */
  public record Claim(String namespace, String name) {}

  private VolumeLabels() {}

  /**
   * @param scrape in Prometheus' text format
   * @param claims by volume ID; the series of a volume without a claim stay as they are
   */
  public static String add(String scrape, Function<String, Optional<Claim>> claims) {
    Map<String, String> labels = new HashMap<>();
    StringBuilder result = new StringBuilder(scrape.length());
    int copied = 0;
    Matcher series = SERIES.matcher(scrape);
    while (series.find()) {
      result.append(scrape, copied, series.end());
      result.append(
          labels.computeIfAbsent(
              series.group(1), id -> claims.apply(id).map(VolumeLabels::text).orElse("")));
      copied = series.end();
    }
    return result.append(scrape, copied, scrape.length()).toString();
  }

  private static String text(Claim claim) {
    return ",namespace=\""
        + escape(claim.namespace())
        + "\",claim=\""
        + escape(claim.name())
        + "\"";
  }

  private static String escape(String value) {
    return value.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n");
  }
}
