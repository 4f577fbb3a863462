package io.ashlar.cli.claim;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ashlar.cli.support.ExitCodes;
import io.ashlar.cli.support.Failure;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The annotation by which migrations share a workload. It changes in one patch with the replica
 * count, and the last claim to leave restores that.
 *
 * @param replicas before the first claim
 * @param claims for each, the highest count at which no pod uses it
 */
record ScaleDown(int replicas, boolean deletesClaims, Map<String, Integer> claims) {
  static final String ANNOTATION = "ashlar.io/scaled-down";
  private static final ObjectMapper JSON =
      new ObjectMapper().enable(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES);

  static Optional<ScaleDown> of(JsonNode workload) throws Failure {
    JsonNode text = workload.at("/metadata/annotations").path(ANNOTATION);
    try {
      return text.isMissingNode()
          ? Optional.empty()
          : Optional.ofNullable(JSON.readValue(text.asText(), ScaleDown.class));
    } catch (JsonProcessingException invalid) {
      throw new Failure(
          ExitCodes.FAILED,
          "the annotation %s of workload %s is invalid"
              .formatted(ANNOTATION, ObjectApi.name(workload)),
          "Remove it, and repeat the command.");
    }
  }

  /** The count that the workload should have now. */
  int current() {
    return claims.values().stream().reduce(replicas, Math::min);
  }

  ScaleDown with(String claim, int stopped) {
    Map<String, Integer> next = new TreeMap<>(claims);
    next.put(claim, stopped);
    return new ScaleDown(replicas, deletesClaims, next);
  }

  ScaleDown without(String claim) {
    Map<String, Integer> next = new TreeMap<>(claims);
    next.remove(claim);
    return new ScaleDown(replicas, deletesClaims, next);
  }

  ObjectNode patch() {
    ObjectNode patch = ObjectApi.object();
    patch
        .withObject("/metadata/annotations")
        .put(ANNOTATION, claims.isEmpty() ? null : JSON.valueToTree(this).toString());
    return patch;
  }
}
