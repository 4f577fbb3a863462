package io.ashlar.cli.view;

import io.ashlar.cli.client.generated.Capacity;
import io.ashlar.cli.client.generated.ClassCapacity;
import io.ashlar.cli.client.generated.Finding;
import io.ashlar.cli.client.generated.FindingAction;
import io.ashlar.cli.client.generated.FindingVolume;
import io.ashlar.cli.client.generated.NodeCounts;
import io.ashlar.cli.client.generated.Status;
import io.ashlar.model.ByteSizes;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** The cluster's health and findings as text. */
public final class StatusView {
  private static final int FINDINGS_SHOWN = 6;
  private static final int VOLUMES_SHOWN = 4;

  private StatusView() {}

  public static String text(Status status, boolean allFindings) {
    List<Finding> findings = status.findings();
    int shown = allFindings ? findings.size() : FINDINGS_SHOWN;
    String text =
        overview(status)
            + findings.stream().limit(shown).map(StatusView::finding).collect(Collectors.joining());
    return findings.size() > shown
        ? text + "\n%d more; -o wide shows all.\n".formatted(findings.size() - shown)
        : text;
  }

  private static String overview(Status status) {
    String states =
        status.volumes().byState().entrySet().stream()
            .map(it -> it.getValue() + " " + it.getKey())
            .collect(Collectors.joining(", "));
    Details details = new Details().add("Volumes", states.isEmpty() ? "none" : states);
    status
        .namespaces()
        .ifPresentOrElse(
            it -> details.add("Namespaces", String.join(", ", it)),
            () -> addCluster(details, status));
    return "%s  %s\n\n".formatted(Terminal.severity(status.health().text()), status.summary())
        + details.text();
  }

  private static void addCluster(Details details, Status status) {
    NodeCounts nodes = status.nodes();
    Capacity capacity = status.capacity();
    details
        .add("Nodes", nodes.reachable() + " of " + nodes.total() + " reachable")
        .add(
            "Capacity",
            "%s free of %s, %s provisioned"
                .formatted(
                    ByteSizes.text(capacity.freeBytes()),
                    ByteSizes.text(capacity.totalBytes()),
                    ByteSizes.text(capacity.provisionedBytes())));
    capacity.roomBytes().ifPresent(it -> details.add("Room", UsageView.room(it)));
    if (capacity.reservedBytes().isPresent()) {
      details.add(
          "Used",
          Sizes.used(capacity.totalBytes(), capacity.freeBytes(), capacity.reservedBytes().get()));
    }
    List<ClassCapacity> classes = capacity.classes().orElse(List.of());
    if (classes.stream().anyMatch(it -> !it.name().equals(DiskView.DEFAULT_CLASS))) {
      for (ClassCapacity each : classes) {
        details.add(
            "Class " + each.name(),
            "%s free of %s, %s provisioned, on %d of %d nodes"
                .formatted(
                    ByteSizes.text(each.freeBytes()),
                    ByteSizes.text(each.totalBytes()),
                    ByteSizes.text(each.provisionedBytes()),
                    each.nodes(),
                    nodes.total()));
      }
    }
    status
        .oldestProvenRestoreAt()
        .ifPresent(it -> details.add("Drills", "oldest proven restore " + DrillView.ago(it)));
  }

  private static String finding(Finding finding) {
    String volumes =
        finding.volumes().stream()
            .limit(VOLUMES_SHOWN)
            .map(FindingVolume::name)
            .collect(Collectors.joining(", "));
    long more = finding.volumeCount() - VOLUMES_SHOWN;
    // The finding's own command may be one of several choices, each with what it gives up.
    List<FindingAction> actions = finding.actions().orElse(List.of());
    boolean isChoice =
        actions.stream()
            .anyMatch(it -> it.command().equals(finding.command()) && !it.warning().isEmpty());
    List<String> lines = new ArrayList<>();
    lines.add(finding.message() + " [" + finding.code() + "]");
    lines.add(more > 0 ? volumes + " and " + more + " more" : volumes);
    lines.add(finding.remedy());
    Predicate<FindingAction> isOwn =
        it -> !isChoice && finding.command().startsWith("ashlar " + it.verb());
    if (!isChoice) {
      actions.stream().filter(isOwn).findFirst().ifPresent(it -> lines.add(it.warning()));
      lines.add(commandLine(finding.command()));
    }
    for (FindingAction action : actions) {
      if (!isOwn.test(action)) {
        lines.add(action.warning());
        lines.add(commandLine(action.command()));
      }
    }
    return lines.stream()
        .filter(line -> !line.isEmpty())
        .map(line -> "  " + Terminal.printable(line) + "\n")
        .collect(Collectors.joining("", "\n" + Terminal.severity(finding.severity().text()), ""));
  }

  private static String commandLine(String command) {
    return command.isEmpty() ? "" : "$ " + command;
  }
}
