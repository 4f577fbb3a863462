package io.ashlar.cli.view;

import io.ashlar.cli.client.generated.NamespaceUsage;
import io.ashlar.cli.client.generated.Usage;
import io.ashlar.model.ByteSizes;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;

/** Space by namespace, and the cluster's outlook, as text. */
public final class UsageView {
  private UsageView() {}

  public static String text(Usage usage) {
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("NAMESPACE", "CLAIMS", "CLAIMED", "USED", "SNAPSHOTS", "TRASH", "BUCKET"));
    for (NamespaceUsage each : usage.namespaces()) {
      rows.add(
          List.of(
              each.name().isEmpty() ? "(no claim)" : each.name(),
              Long.toString(each.claims()),
              ByteSizes.text(each.claimedBytes()),
              ByteSizes.text(each.usedBytes()),
              ByteSizes.text(each.snapshotBytes()),
              ByteSizes.text(each.trashBytes()),
              ByteSizes.text(each.backupBytes())));
    }
    return Tables.aligned(rows)
        + usage
            .roomBytes()
            .map(it -> "\nRoom for %s.\n%s\n".formatted(room(it), outlook(usage)))
            .orElse("");
  }

  static String room(long bytes) {
    return "about %s more data, after its copies and the space for a rebuild"
        .formatted(ByteSizes.text(bytes));
  }

  private static String outlook(Usage usage) {
    if (usage.growthBytesPerDay().isEmpty()) {
      return "There is too little history to say when that is used up. It takes three days.";
    }
    long growth = usage.growthBytesPerDay().get();
    if (growth <= 0) {
      return "The data has not grown lately.";
    }
    return "The data grows by %s a day, so that lasts %s."
        .formatted(
            ByteSizes.text(growth),
            usage
                .fullAt()
                .map(it ->
                    "until about " + LocalDate.ofInstant(Instant.parse(it), ZoneId.systemDefault()))
                .orElse("for over ten years"));
  }
}
