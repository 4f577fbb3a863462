package io.ashlar.controller.protection.hook;

import static io.ashlar.model.Invariants.require;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.ashlar.controller.platform.orchestrator.HookPods;
import io.ashlar.model.Durations;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/** A pod's hooks, parsed from its annotations. An absent command is empty. Pure. */
record HookCommands(List<String> pre, List<String> post, Duration timeout) {
  /** Also for all the pre hooks of one snapshot together, and for its post hooks. */
  static final Duration TIMEOUT_MAX = Duration.ofMinutes(5);

  private static final JsonMapper JSON =
      JsonMapper.builder().enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS).build();

  /**
   * @throws IllegalArgumentException if any is malformed
   */
  static HookCommands of(Map<String, String> annotations) {
    String text = annotations.getOrDefault(HookPods.TIMEOUT, "30").strip();
    Duration timeout = Durations.parse(text.matches("[0-9]+") ? text + "s" : text);
    require(
        timeout.isPositive() && timeout.compareTo(TIMEOUT_MAX) <= 0,
        "%s must be from 1s to 5m",
        HookPods.TIMEOUT);
    return new HookCommands(
        command(annotations, HookPods.PRE), command(annotations, HookPods.POST), timeout);
  }

  /** A JSON array, or else a shell command, which may begin with the test {@code [ "$x" = y ]}. */
  private static List<String> command(Map<String, String> annotations, String name) {
    String text = annotations.getOrDefault(name, "").strip();
    if (!text.matches("(?s)\\[(\"|\\s*\"[^\"$]*\"\\s*[,\\]]).*")) {
      return text.isEmpty() ? List.of() : List.of("sh", "-c", text);
    }
    try {
      List<String> words = Arrays.asList(JSON.readValue(text, String[].class));
      require(!words.contains(null), "%s is not a JSON array of strings", name);
      return words;
    } catch (JsonProcessingException malformed) {
      throw new IllegalArgumentException(name + " is not a JSON array of strings", malformed);
    }
  }
}
