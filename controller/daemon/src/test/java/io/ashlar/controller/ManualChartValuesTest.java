package io.ashlar.controller;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The chart's reference has the descriptions of its schema and the defaults of values.yaml. */
final class ManualChartValuesTest {
  private static final Path CHART = Path.of("../../deploy/helm/ashlar");
  private static final Path PAGE = Path.of("../../docs/reference/chart-values.md");

  /** A heading, the text below it, and its table. */
  private static final Pattern SECTION =
      Pattern.compile("(?m)^(## (.*)\n(?:[^|#\n].*\n|\n)*)(?:\\|.*\n)+");

  private final Map<String, String> tables = new HashMap<>();

  @Test
  void theReferenceHasEveryValue() throws IOException {
    YAMLMapper yaml = new YAMLMapper();
    JsonNode defaults = yaml.readTree(CHART.resolve("defaults.yaml").toFile());
    yaml.readTree(CHART.resolve("values.schema.json").toFile())
        .path("properties")
        .forEachEntry((key, schema) -> addRows(key, schema, defaults.path(key)));
    String expected =
        SECTION
            .matcher(Files.readString(PAGE))
            .replaceAll(it ->
                Matcher.quoteReplacement(
                    it.group(1)
                        + "| Value | Default | Meaning |\n|---|---|---|\n"
                        + tables.remove(it.group(2))));
    assertThat(tables).as("sections that the page lacks").isEmpty();
    if (Boolean.getBoolean("ashlar.updateDocs")) {
      Files.writeString(PAGE, expected);
    }
    assertThat(PAGE).as("regenerate with -Dashlar.updateDocs=true").hasContent(expected);
  }

  private void addRows(String name, JsonNode schema, JsonNode value) {
    if (schema.has("properties") && !name.matches(".*\\.(resources|affinity)")) {
      schema
          .path("properties")
          .forEachEntry((key, child) -> addRows(name + "." + key, child, value.path(key)));
      return;
    }
    String meaning = schema.path("description").asText();
    assertThat(meaning).as("the description of %s in values.schema.json", name).isNotEmpty();
    tables.merge(
        section(name),
        "| `%s` | %s | %s |\n".formatted(name, text(value), meaning.replace("](docs/", "](../")),
        String::concat);
  }

  private static String text(JsonNode value) {
    if (value.isEmpty() && value.asText().isEmpty()) {
      return "Empty";
    }
    if (value.isContainerNode()) {
      return "`" + value.toString().replace("\"", "").replaceAll("[:,]", "$0 ") + "`";
    }
    return "`" + (value.asText().matches("[0-9]+") ? value.toString() : value.asText()) + "`";
  }

  private static String section(String name) {
    if (name.matches(".*(\\.p|P)ort")) {
      return "Ports";
    }
    return switch (name.replaceFirst("\\..*", "")) {
      case "pool", "storageClass" -> "Storage";
      case "controller", "sidecars" -> "Controllers";
      case "node", "deviceHolder", "nfsGateway" -> "Nodes";
      case "proxy" -> "Proxy";
      case "monitoring" -> "Monitoring";
      default -> "General";
    };
  }
}
