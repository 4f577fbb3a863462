package io.ashlar.controller.status;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.ashlar.controller.directory.trust.CertificateExpiry;
import io.ashlar.controller.placement.PoolUsage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class FindingCodeTest {
  private static final Path PAGE = Path.of("../../docs/reference/findings.md");
  private static final Path GUIDES = Path.of("../../docs/guides");

  @Test
  void theReferenceListsEveryCode() throws IOException {
    StringBuilder page =
        new StringBuilder(
            """
            # Findings

            `ashlar status` and the web UI print each finding's code in brackets, and the API returns it as `code`.

            <!-- Generated from FindingCode: run FindingCodeTest with -Dashlar.updateDocs=true. -->
            """);
    for (FindingCode code :
        Stream.of(FindingCode.values()).sorted(Comparator.comparing(FindingCode::text)).toList()) {
      page.append(
          "\n## %s\n\n%s\n\n**Remedy:** %s%s\n"
              .formatted(code.text(), code.cause, code.remedy, link(code.guide)));
    }
    if (Boolean.getBoolean("ashlar.updateDocs")) {
      Files.writeString(PAGE, page);
    }
    assertThat(Files.readString(PAGE))
        .as("regenerate with -Dashlar.updateDocs=true")
        .isEqualTo(page.toString());
  }

  private static String link(String guide) throws IOException {
    if (guide.isEmpty()) {
      return "";
    }
    String[] parts = guide.split("#", 2);
    String title =
        Files.readAllLines(GUIDES.resolve(parts[0])).stream()
            .filter(line -> line.matches("#+ .*"))
            .map(line -> line.replaceFirst("#+ ", ""))
            .filter(it ->
                parts.length == 1 || it.toLowerCase(Locale.ROOT).replace(' ', '-').equals(parts[1]))
            .findFirst()
            .orElseThrow(() -> new AssertionError("no such section: " + guide));
    return " See [%s](../guides/%s).".formatted(title, guide);
  }

  @Test
  void alertsHaveTheThresholdsOfFindingsAndEvents() throws IOException {
    Map<String, String> rules =
        new YAMLMapper()
                .readTree(Path.of("../../deploy/helm/ashlar/monitoring/alerts.yaml").toFile())
                .findParents("alert")
                .stream()
                .collect(
                    Collectors.toMap(
                        it -> it.path("alert").asText(), it -> it.path("expr").asText()));
    assertThat(rules.get("AshlarPoolFilling")).endsWith("> " + PoolUsage.FILLING.percent() / 100.0);
    assertThat(rules.get("AshlarPoolFull"))
        .endsWith("> " + PoolUsage.ALMOST_FULL.percent() / 100.0);
    assertThat(rules.get("AshlarDiskFull"))
        .contains("> " + PoolUsage.ALMOST_FULL.percent() / 100.0);
    for (CertificateExpiry.Kind kind : CertificateExpiry.Kind.values()) {
      assertThat(rules.get("AshlarCertificateExpiring"))
          .contains("< " + kind.warning().toDays() + " * 86400");
    }
  }
}
