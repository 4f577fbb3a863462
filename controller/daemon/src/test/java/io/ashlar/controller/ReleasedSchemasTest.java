package io.ashlar.controller;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SpecificationVersion;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** The chart's schemas accept each release's custom resources and values. */
@ParameterizedClass
@MethodSource("io.ashlar.controller.ReleaseFixtures#all")
final class ReleasedSchemasTest {
  private static final Path CHART = Path.of("../../deploy/helm/ashlar");
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final ObjectMapper YAML = new YAMLMapper();

  @Parameter ReleaseFixtures release;

  @Test
  void customResourcesAreValidAndNotPruned() throws IOException {
    assertThat(release.resourceKinds()).hasSizeGreaterThanOrEqualTo(release.hasLevel2() ? 8 : 5);
    for (String plural : release.resourceKinds()) {
      assertValidAndNotPruned(plural);
    }
  }

  private void assertValidAndNotPruned(String plural) throws IOException {
    JsonNode version =
        YAML.readTree(CHART.resolve("crds/" + plural + ".yaml").toFile())
            .at("/spec/versions")
            .valueStream()
            .filter(each -> each.path("name").asText().equals("v1alpha1"))
            .findFirst()
            .orElseThrow();
    assertThat(version.path("served").asBoolean()).isTrue();
    JsonNode schema = version.requiredAt("/schema/openAPIV3Schema");
    JsonNode resources = JSON.readTree(release.customResources(plural)).path("items");
    assertThat(resources).isNotEmpty();
    for (JsonNode resource : resources) {
      assertValid(schema, resource);
      assertNotPruned(plural, schema, ((ObjectNode) resource).retain("spec", "status"));
    }
  }

  /**
   * "helm upgrade --reuse-values" renders with these values and without the new chart's defaults.
   */
  @Test
  void chartValuesAreValid() throws IOException {
    assertValid(
        JSON.readTree(CHART.resolve("values.schema.json").toFile()),
        YAML.readTree(release.directory().resolve("values.yaml").toFile()));
  }

  private static void assertValid(JsonNode schema, JsonNode value) {
    assertThat(
            SchemaRegistry.withDefaultDialect(SpecificationVersion.DRAFT_7)
                .getSchema(schema)
                .validate(value))
        .isEmpty();
  }

  /** The API server silently drops fields that a schema neither declares nor preserves. */
  private static void assertNotPruned(String path, JsonNode schema, JsonNode value) {
    if (value.isArray() && schema.has("items")) {
      value.forEach(item -> assertNotPruned(path + "[]", schema.get("items"), item));
    }
    value.forEachEntry((name, field) -> {
      JsonNode declared =
          schema.has("additionalProperties")
              ? schema.get("additionalProperties")
              : schema.path("properties").path(name);
      if (declared.isObject()) {
        assertNotPruned(path + "." + name, declared, field);
      } else {
        assertThat(schema.path("x-kubernetes-preserve-unknown-fields").asBoolean())
            .as("%s.%s is preserved", path, name)
            .isTrue();
      }
    });
  }
}
