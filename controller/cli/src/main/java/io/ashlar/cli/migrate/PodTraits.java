package io.ashlar.cli.migrate;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ashlar.cli.claim.ObjectApi;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * What a copy pod needs to reach and read a volume as the workload does.
 *
 * @param node where the workload ran; empty if it did not
 * @param seLinuxOptions with another level, the mount would relabel the files and lock the workload
 *     out
 * @param seLinuxChangePolicy the kubelet starts no pod beside one with another policy
 * @param sysAdmin whether the workload can use trusted.* attributes, which others cannot even list
 */
record PodTraits(
    String node,
    List<JsonNode> tolerations,
    ObjectNode seLinuxOptions,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) String seLinuxChangePolicy,
    boolean sysAdmin) {
  static final PodTraits NONE = new PodTraits("", List.of(), ObjectApi.object(), "", false);

  PodTraits {
    seLinuxChangePolicy = Objects.requireNonNullElse(seLinuxChangePolicy, "");
  }

  /** Empty unless one of the pods is scheduled. */
  static Optional<PodTraits> of(List<JsonNode> pods) {
    return pods.stream()
        .map(pod -> pod.path("spec"))
        .filter(spec -> spec.hasNonNull("nodeName"))
        .findFirst()
        .map(PodTraits::ofSpec);
  }

  private static PodTraits ofSpec(JsonNode spec) {
    List<JsonNode> contexts = spec.findValues("securityContext");
    return new PodTraits(
        spec.path("nodeName").asText(),
        spec.path("tolerations").valueStream().toList(),
        spec.findValue("seLinuxOptions") instanceof ObjectNode options
            ? options
            : ObjectApi.object(),
        spec.at("/securityContext/seLinuxChangePolicy").asText(),
        contexts.stream()
            .anyMatch(it ->
                it.path("privileged").asBoolean()
                    || it.at("/capabilities/add")
                        .valueStream()
                        .anyMatch(name -> name.asText().endsWith("SYS_ADMIN"))));
  }
}
