package io.ashlar.cli.view;

import io.ashlar.cli.client.generated.PlannedClaim;
import io.ashlar.cli.client.generated.RestorePlan;
import io.ashlar.model.ByteSizes;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;

/** The plan of a restore as text, with times in the user's zone. */
public record RestorePlanView(RestorePlan plan, ZoneId zone) {
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("EEE uuuu-MM-dd HH:mm:ss", Locale.US);

  public String text() {
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("CLAIM", "ACTION", "SOURCE", "TIME", "CLASS", "MESSAGE"));
    plan.claims().forEach(it -> rows.add(row(it)));
    List<String> lines = new ArrayList<>();
    plan.time().ifPresent(it -> lines.add("Requested: %s.".formatted(local(it))));
    if (plan.claims().stream().anyMatch(it -> it.time().isPresent()) || plan.time().isPresent()) {
      lines.add("Times are in %s.".formatted(zone));
    }
    List<String> pods =
        plan.claims().stream().flatMap(it -> it.pods().stream()).distinct().toList();
    if (!pods.isEmpty()) {
      lines.add("Pods that restart: %s.".formatted(String.join(", ", pods)));
    }
    for (PlannedClaim claim : plan.claims()) {
      if (displaces(claim)) {
        lines.add(
            "Claim %s loses what was written after %s. %s keeps its present data."
                .formatted(
                    claim.name(),
                    local(claim.time().orElseThrow()),
                    claim.action().equals("rewind") ? "A snapshot" : "The trash"));
      }
    }
    long download = plan.claims().stream().mapToLong(PlannedClaim::downloadBytes).sum();
    if (download > 0) {
      lines.add("Download: at most %s.".formatted(ByteSizes.text(download)));
    }
    return Tables.aligned(rows)
        + lines.stream().map(it -> Terminal.printable(it) + "\n").collect(Collectors.joining());
  }

  /** The claims whose present data the restore sets aside. */
  public List<String> displaced() {
    return plan.claims().stream()
        .filter(RestorePlanView::displaces)
        .map(PlannedClaim::name)
        .toList();
  }

  private static boolean displaces(PlannedClaim claim) {
    return Set.of("replace", "rewind").contains(claim.action());
  }

  private List<String> row(PlannedClaim claim) {
    String kind = claim.sourceKind().orElse("-");
    return List.of(
        claim.name(),
        claim.action(),
        claim
            .sourceName()
            .filter(_ -> !kind.equals("trash"))
            .map(it -> kind + " " + it)
            .orElse(kind),
        claim.time().map(it -> local(it) + distance(it)).orElse("-"),
        claim.storageClass().orElse("-"),
        claim.message());
  }

  private String local(String instant) {
    return TIME.format(Instant.parse(instant).atZone(zone));
  }

  private String distance(String instant) {
    return plan.time()
        .map(it -> Duration.between(Instant.parse(instant), Instant.parse(it)))
        .map(it -> " (%s earlier)".formatted(rounded(it)))
        .orElse("");
  }

  private static String rounded(Duration gap) {
    if (gap.toHours() >= 48) {
      return gap.toDays() + " days";
    }
    if (gap.toMinutes() >= 120) {
      return gap.toHours() + " hours";
    }
    return gap.toSeconds() >= 120 ? gap.toMinutes() + " minutes" : gap.toSeconds() + " s";
  }
}
