package io.ashlar.controller.state;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ashlar.backup.Manifest;
import io.ashlar.labels.ClaimMetadata;
import io.ashlar.labels.DeploymentTool;
import java.util.List;
import java.util.Optional;

/**
 * The spec of a recorded claim. Most of a spec is immutable, so a manifest applies to a restored
 * claim only if that has the same. Pure.
 */
public record OriginalClaim(ClaimMetadata metadata) {
  private static final ObjectMapper JSON = new ObjectMapper();

  /** More than any size is rounded up by. A request far below the size would evade quotas. */
  private static final long ROUNDING_BYTES_MAX = 300L << 20;

  /**
   * The claim that the backup was taken of, if it has this {@code NAMESPACE/NAME}. A copy must not
   * pass for the original.
   */
  public static Optional<OriginalClaim> of(BackupRecord backup, String claim) {
    Manifest.Volume source = backup.manifest().volume();
    return source
        .claimMetadata()
        .filter(_ -> claim.replace(':', '/').equals(source.namespace() + "/" + source.claim()))
        .map(OriginalClaim::new);
  }

  public List<String> accessModes() {
    return spec().path("accessModes").valueStream().map(JsonNode::asText).toList();
  }

  public boolean isShared() {
    return accessModes().stream().anyMatch(it -> it.endsWith("Many"));
  }

  /**
   * The request that the volume's size was rounded up from, if it was. Release 0.1.0 did not record
   * it, but the claim has it.
   */
  public static Optional<Long> requestedBytes(VolumeSpec spec) {
    if (spec.requestedBytes().isPresent() || spec.claimMetadata().isEmpty()) {
      return spec.requestedBytes();
    }
    long claimed = spec.claimMetadata().get().requestedBytes();
    long excess = spec.sizeBytes() - claimed;
    return claimed > 0 && excess > 0 && excess < 1 << 20 ? Optional.of(claimed) : Optional.empty();
  }

  /**
   * Gives a pre-bound claim the original's fields, and protects it from its deployment tool if some
   * still differ.
   */
  void applyTo(ObjectNode claim, long sizeBytes) {
    ObjectNode original = spec();
    ObjectNode spec = claim.withObject("/spec");
    long excess = sizeBytes - metadata.requestedBytes();
    boolean sameSize = excess >= 0 && excess <= ROUNDING_BYTES_MAX && original.has("resources");
    if (sameSize) {
      spec.set("resources", original.get("resources"));
    }
    if (!sameSize
        || !spec.path("storageClassName").asText().equals(metadata.storageClass())
        || !spec.path("accessModes").equals(original.path("accessModes"))) {
      DeploymentTool.protection(metadata.labels(), metadata.annotations())
          .forEach((key, value) -> claim.withObject("/metadata/annotations").put(key, value));
    }
    // Kubernetes acts on none of these in a pre-bound claim.
    spec.setAll(original.retain("selector", "dataSource", "dataSourceRef"));
  }

  /** An unreadable spec must not keep the data from being restored. */
  private ObjectNode spec() {
    try {
      return JSON.readTree(metadata.spec()) instanceof ObjectNode spec
          ? spec
          : JSON.createObjectNode();
    } catch (JsonProcessingException corrupt) {
      return JSON.createObjectNode();
    }
  }
}
