package io.ashlar.controller.kubernetes.admission;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.util.Optional;

/** A parsed AdmissionReview, and a reply that allows its request unless it is changed. */
record AdmissionReview(JsonNode request, ObjectNode reply) {
  private static final JsonMapper JSON = JsonMapper.builder().build();

  /**
   * @throws IOException if the body is not an AdmissionReview
   */
  static AdmissionReview parse(byte[] body) throws IOException {
    JsonNode request = JSON.readTree(body).path("request");
    if (!request.path("uid").isTextual()) {
      throw new IOException("request.uid is missing");
    }
    ObjectNode reply =
        JSON.createObjectNode()
            .put("apiVersion", "admission.k8s.io/v1")
            .put("kind", "AdmissionReview");
    reply.putObject("response").put("uid", request.path("uid").asText()).put("allowed", true);
    return new AdmissionReview(request, reply);
  }

  void deny(int status, String message) {
    reply
        .withObjectProperty("response")
        .put("allowed", false)
        .putObject("status")
        .put("code", status)
        .put("message", message);
  }

  /** The name of the pod that an eviction is for; empty for a dry run. */
  Optional<String> evictedPod() {
    boolean dryRun =
        request.path("dryRun").asBoolean() || !request.at("/object/deleteOptions/dryRun").isEmpty();
    return Optional.ofNullable(request.path("name").textValue()).filter(_ -> !dryRun);
  }
}
