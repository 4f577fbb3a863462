package io.ashlar.controller.kubernetes.admission;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class PodAffinitiesTest {
  private static final PluginNodes ALL = new PluginNodes(List.of());
  private static final PluginNodes SOME = new PluginNodes(List.of("disk=fast"));
  private static final List<List<String>> REPLICAS = List.of(List.of("n1", "n2"));

  private static JsonNode json(String text) throws IOException {
    return new JsonMapper()
        .readTree(
            text.replace('\'', '"')
                .replace("SOFT", PodAffinities.PREFERRED)
                .replace("HARD", PodAffinities.REQUIRED));
  }

  @Test
  void eachVolumeAddsAPreference() throws IOException {
    JsonNode affinity =
        PodAffinities.of(
                json("{}"),
                List.of(List.of("n1", "n2"), List.of("n2", "x".repeat(64)), List.of()),
                ALL)
            .orElseThrow();
    assertThat(affinity.findValues("values")).containsExactly(json("['n1','n2']"), json("['n2']"));
    assertThat(affinity.findValues(PodAffinities.REQUIRED)).isEmpty();
  }

  @Test
  void otherPodsAndOwnPreferencesAreLeftAlone() throws IOException {
    assertThat(PodAffinities.of(json("{}"), List.of(), SOME)).isEmpty();
    for (String spec :
        List.of(
            "{'nodeName':'n3'}",
            "{'affinity':{'nodeAffinity':{'SOFT':[{'weight':1}]}}}",
            "{'topologySpreadConstraints':[{'whenUnsatisfiable':'ScheduleAnyway'}]}")) {
      assertThat(PodAffinities.of(json(spec), REPLICAS, ALL)).as(spec).isEmpty();
    }
  }

  @Test
  void aPreferredAntiAffinityIsKeptAndWeakensLocality() throws IOException {
    JsonNode spec = json("{'affinity':{'podAntiAffinity':{'SOFT':[{'weight':1,'future':1}]}}}");
    JsonNode affinity = PodAffinities.of(spec, REPLICAS, ALL).orElseThrow();
    assertThat(affinity.get("podAntiAffinity")).isEqualTo(spec.at("/affinity/podAntiAffinity"));
    assertThat(affinity.get("nodeAffinity").findValuesAsText("weight"))
        .containsExactly("50", "100");
  }

  @Test
  void requiredTermsAreNarrowedAndNeverWidened() throws IOException {
    JsonNode spec =
        json(
            """
            {'affinity': {'nodeAffinity': {'HARD': {'nodeSelectorTerms': [
              {'matchExpressions': [{'key': 'zone'}]}, {'matchFields': [{'key': 'name'}]}, {}]}}}}
            """);
    JsonNode affinity = PodAffinities.of(spec, List.of(List.of()), SOME).orElseThrow();
    assertThat(affinity.findValue("nodeSelectorTerms"))
        .map(term -> String.join(",", term.findValuesAsText("key")))
        .containsExactly("zone,disk", "name,disk", "");
  }

  @Test
  void aSelectorMatchesExactlyItsLabels() {
    Random random = new Random(1);
    for (int round = 0; round < 200; round++) {
      String key = (random.nextBoolean() ? "a-b.io/k" : "K_") + random.nextInt(1000);
      String value = "v".repeat(random.nextInt(64));
      PluginNodes exact = new PluginNodes(List.of(key + "=" + value));
      assertThat(exact.matches(Map.of(key, value))).isTrue();
      assertThat(exact.matches(Map.of(key, value + "x"))).isFalse();
      assertThat(exact.matches(Map.of())).isFalse();
      assertThat(new PluginNodes(List.of(key)).matches(Map.of(key, value))).isTrue();
      String invalid =
          new StringBuilder(key)
              .insert(random.nextInt(key.length()), " ,!".charAt(round % 3))
              .toString();
      assertThatThrownBy(() -> new PluginNodes(List.of(invalid)))
          .hasMessageContaining("--plugin-node-label");
    }
  }
}
