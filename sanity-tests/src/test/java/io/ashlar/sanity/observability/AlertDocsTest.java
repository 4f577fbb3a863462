package io.ashlar.sanity.observability;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;

final class AlertDocsTest {
  private static final Path TOP = Path.of("..");

  @Test
  void everyAlertIsListedTestedAndLinkedToItsRemedy() throws IOException {
    List<String> sections = new ArrayList<>(sections("docs/reference/findings.md"));
    sections.addAll(sections("docs/guides/troubleshooting.md"));
    String listing = Files.readString(TOP.resolve("docs/reference/events.md"));
    String tests = Files.readString(TOP.resolve(MonitoringTest.RULE_TESTS));
    JsonNode rules = new YAMLMapper().readTree(TOP.resolve(MonitoringTest.RULES).toFile());

    assertThat(rules.findParents("alert"))
        .isNotEmpty()
        .allSatisfy(rule -> {
          String name = rule.path("alert").asText();
          assertThat(rule.at("/annotations/runbook_url").asText()).isIn(sections);
          assertThat(listing).contains("`" + name + "`");
          assertThat(tests).contains('"' + name + '"');
        });
  }

  private static List<String> sections(String guide) throws IOException {
    return Files.readAllLines(TOP.resolve(guide)).stream()
        .filter(text -> text.startsWith("## "))
        .map(heading ->
            guide + "#" + heading.substring(3).toLowerCase(Locale.ROOT).replace(' ', '-'))
        .toList();
  }
}
