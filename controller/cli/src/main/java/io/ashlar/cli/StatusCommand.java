package io.ashlar.cli;

import com.fasterxml.jackson.databind.JsonNode;
import io.ashlar.cli.Failures.Failure;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code ashlar status}. */
@Command(
    name = "status",
    mixinStandardHelpOptions = true,
    description = "Shows whether data is safe, what is wrong, and how to fix it.")
final class StatusCommand extends Verb {
  private static final int FINDINGS_SHOWN = 6;
  private static final int VOLUMES_SHOWN = 4;

  @Option(
      names = "--check",
      description = "Exit with 1 if there is a warning or a critical finding.")
  private boolean check;

  @Override
  void run(Api api) throws Failure, InterruptedException {

    JsonNode status = api.get("/status");
    print(status, overview(status) + findings(status.path("findings")));
    String health = status.path("health").asText();
    if (check && !health.equals("ok")) {
      throw new Failure(
          Failures.NOT_DONE, "the cluster's health is " + health, "See the findings.");
    }
  }

  private static String overview(JsonNode status) {
    String states =
        status
            .at("/volumes/byState")
            .propertyStream()
            .map(it -> it.getValue() + " " + it.getKey())
            .collect(Collectors.joining(", "));
    JsonNode capacity = status.path("capacity");
    return "%s  %s\n\n"
            .formatted(
                Terminal.severity(status.path("health").asText()), status.path("summary").asText())
        + Format.aligned(
            List.of(
                List.of("Volumes:", states.isEmpty() ? "none" : states),
                List.of(
                    "Nodes:",
                    "%s of %s reachable"
                        .formatted(status.at("/nodes/reachable"), status.at("/nodes/total"))),
                List.of(
                    "Capacity:",
                    "%s free of %s, %s provisioned"
                        .formatted(
                            Sizes.text(capacity.path("freeBytes")),
                            Sizes.text(capacity.path("totalBytes")),
                            Sizes.text(capacity.path("provisionedBytes"))))));
  }

  private String findings(JsonNode findings) {
    int shown = format() == Format.wide ? findings.size() : FINDINGS_SHOWN;
    String text =
        findings
            .valueStream()
            .limit(shown)
            .map(StatusCommand::finding)
            .collect(Collectors.joining());
    return findings.size() > shown
        ? text + "\n%d more; -o wide shows all.\n".formatted(findings.size() - shown)
        : text;
  }

  private static String finding(JsonNode finding) {
    String volumes =
        finding
            .path("volumes")
            .valueStream()
            .limit(VOLUMES_SHOWN)
            .map(it -> it.path("name").asText())
            .collect(Collectors.joining(", "));
    int more = finding.path("volumeCount").asInt() - VOLUMES_SHOWN;
    return Stream.of(
            finding.path("message").asText(),
            more > 0 ? volumes + " and " + more + " more" : volumes,
            finding.path("remedy").asText(),
            "$ " + finding.path("command").asText().replaceFirst("^ashlar", Main.name()))
        .filter(line -> !line.isEmpty())
        .map(line -> "  " + Terminal.printable(line) + "\n")
        .collect(
            Collectors.joining(
                "", "\n" + Terminal.severity(finding.path("severity").asText()), ""));
  }
}
