package io.ashlar.cli.view;

import io.ashlar.cli.client.generated.Competitor;
import io.ashlar.cli.client.generated.Diagnosis;
import io.ashlar.cli.client.generated.DiskLatency;
import io.ashlar.cli.client.generated.Measurement;
import io.ashlar.cli.client.generated.ReplicaLatency;
import io.ashlar.model.ByteSizes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** A volume's latency by stage, as text. */
public final class DiagnosisView {
  private final Measurement seen;

  private DiagnosisView(Measurement seen) {
    this.seen = seen;
  }

  public static String text(Diagnosis diagnosis) {
    Measurement seen = diagnosis.measurement();
    return (seen.windowNanos() == 0 ? "" : new DiagnosisView(seen).table() + "\n")
        + diagnosis
            .fileSystemUse()
            .map(it -> "File system: " + VolumeView.describe(it) + ".\n")
            .orElse("")
        + Terminal.printable(diagnosis.summary())
        + "\n";
  }

  private String table() {
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("STAGE", "LATENCY", "IOPS", "DETAIL"));
    rows.add(
        List.of(
            "total",
            millis(seen.latencyNanos()),
            iops(seen.requests()),
            (throughput(seen.bytes()) + " " + oldest(seen.oldestRequestNanos())).strip()));
    rows.add(List.of("limit", millis(seen.limitNanos()), "", ""));
    rows.add(List.of("queue", millis(seen.fairQueueNanos() + seen.queueNanos()), "", ""));
    for (ReplicaLatency replica : seen.replicas()) {
      if (replica.linkNanos() > 0) {
        rows.add(List.of("link to " + replica.node(), millis(replica.linkNanos()), "", ""));
      }
      rows.add(
          List.of(
              "replica on " + replica.node(),
              millis(replica.storeNanos()),
              iops(replica.requests()),
              ""));
      for (DiskLatency disk : replica.disks()) {
        rows.add(
            List.of(
                "  disk " + disk.path(),
                millis(disk.latencyNanos()),
                iops(disk.requests()),
                oldest(disk.oldestRequestNanos())));
      }
      for (Competitor other : replica.competitors()) {
        rows.add(
            List.of(
                "  shared with " + other.name(),
                "",
                other.background() ? "" : iops(other.requests()),
                throughput(other.bytes())));
      }
    }
    return Tables.aligned(rows);
  }

  private long perSecond(long count) {
    return Math.round(count * 1e9 / seen.windowNanos());
  }

  private String iops(long requests) {
    return Long.toString(perSecond(requests));
  }

  private String throughput(long bytes) {
    return ByteSizes.text(perSecond(bytes)) + "/s";
  }

  private static String oldest(long nanos) {
    long seconds = Duration.ofNanos(nanos).toSeconds();
    return seconds == 0 ? "" : "(oldest request: " + seconds + " s)";
  }

  private static String millis(long nanos) {
    return String.format(Locale.ROOT, "%.2f ms", nanos / 1e6);
  }
}
