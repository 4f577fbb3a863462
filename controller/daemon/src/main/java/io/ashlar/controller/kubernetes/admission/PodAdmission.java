package io.ashlar.controller.kubernetes.admission;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Responds to an AdmissionReview for a new pod. Never denies a pod and never blocks. */
public final class PodAdmission {
  private static final Logger log = LoggerFactory.getLogger(PodAdmission.class);
  private static final JsonMapper JSON = JsonMapper.builder().build();

  /** The refusal of a controller's dry run, which shows that the API server calls the webhook. */
  public static final int PROBE_STATUS = 412;

  /** Looks claims up in caches. */
  public interface Claims {
    /** The nodes to prefer for a claim, possibly none; empty if the claim is not Ashlar's. */
    Optional<List<String>> replicaNodes(String namespace, String claim);

    boolean isAshlarClass(String name);
  }

  private final Claims claims;
  private final PluginNodes plugin;

  public PodAdmission(Claims claims, PluginNodes plugin) {
    this.claims = claims;
    this.plugin = plugin;
  }

  /**
   * @throws IOException if the body is not an AdmissionReview
   */
  String review(byte[] body) throws IOException {
    AdmissionReview review = AdmissionReview.parse(body);
    JsonNode request = review.request();
    if (request.path("dryRun").asBoolean()
        && request.at("/kind/group").asText().equals("ashlar.io")) {
      review.deny(PROBE_STATUS, "the webhook is reachable");
      return review.reply().toString();
    }
    ObjectNode response = review.reply().withObjectProperty("response");
    JsonNode spec = request.at("/object/spec");
    try {
      PodAffinities.of(spec, replicas(request.path("namespace").asText(), spec), plugin)
          .ifPresent(
              affinity -> response.put("patchType", "JSONPatch").put("patch", patch(affinity)));
    } catch (UnsupportedOperationException wrongType) {
      log.debug("pod with a malformed affinity is left unchanged", wrongType);
    }
    return review.reply().toString();
  }

  private List<List<String>> replicas(String namespace, JsonNode spec) {
    List<List<String>> replicas = new ArrayList<>();
    for (JsonNode volume : spec.path("volumes")) {
      claims
          .replicaNodes(namespace, volume.at("/persistentVolumeClaim/claimName").asText())
          .ifPresent(replicas::add);
      if (claims.isAshlarClass(
          volume.at("/ephemeral/volumeClaimTemplate/spec/storageClassName").asText())) {
        replicas.add(List.of());
      }
    }
    return replicas;
  }

  private static byte[] patch(ObjectNode affinity) {
    ArrayNode patch = JSON.createArrayNode();
    patch.addObject().put("op", "add").put("path", "/spec/affinity").set("value", affinity);
    return patch.toString().getBytes(StandardCharsets.UTF_8);
  }
}
