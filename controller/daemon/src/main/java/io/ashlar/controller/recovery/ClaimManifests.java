package io.ashlar.controller.recovery;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ashlar.controller.state.ClaimDocuments;
import io.ashlar.controller.state.ClaimState;
import io.ashlar.controller.state.OriginalClaim;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.state.VolumeUse;
import io.ashlar.labels.ClaimMetadata;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Pre-bound PersistentVolumes and claims for existing volumes. Pure.
 *
 * @param storageClass empty for the one that each claim had, or else the chart's
 * @param keySecret NAMESPACE/NAME of the Secret for volumes that are encrypted with a user's key
 */
public record ClaimManifests(String storageClass, Optional<String> keySecret) {

  public ClaimManifests {
    if (keySecret.filter(it -> !it.matches("[a-z0-9-]+/[a-z0-9.-]+")).isPresent()) {
      throw new RefusedException(
          RefusedException.Kind.INVALID,
          "invalid key Secret '%s': expected NAMESPACE/NAME",
          keySecret.get());
    }
  }

  /** A Kubernetes List. If several volumes name one claim, as after Retain, none is bound to it. */
  public ObjectNode of(List<VolumeRecord> volumes) {
    ObjectNode list =
        JsonNodeFactory.instance.objectNode().put("apiVersion", "v1").put("kind", "List");
    ArrayNode items = list.putArray("items");
    Map<String, List<VolumeRecord>> byClaim = new TreeMap<>();
    volumes.stream()
        .filter(VolumeRecord::visible)
        .forEach(volume ->
            volume
                .spec()
                .claim()
                .ifPresent(claim ->
                    byClaim
                        .computeIfAbsent(
                            claim.namespace() + "/" + claim.name(), _ -> new ArrayList<>())
                        .add(volume)));
    for (List<VolumeRecord> candidates : byClaim.values()) {
      candidates.forEach(volume ->
          items.add(
              documents(volume)
                  .volume(volumeName(volume), volume.id(), volume.spec().sizeBytes())));
      if (candidates.size() == 1) {
        VolumeRecord only = candidates.getFirst();
        items.add(documents(only).claim(volumeName(only), only.spec().sizeBytes()));
      }
    }
    return list;
  }

  private ClaimDocuments documents(VolumeRecord volume) {
    ClaimState claim = volume.spec().claim().orElseThrow();
    Optional<String> secret =
        volume.key().filter(it -> !it.needsClusterKey()).flatMap(_ -> keySecret);
    String fsType = volume.fsType().isEmpty() ? use(volume).fsType() : volume.fsType();
    return new ClaimDocuments(
        new ClaimDocuments.Model(
                storageClass.isEmpty()
                    ? claim.metadata().map(ClaimMetadata::storageClass).orElse("ashlar")
                    : storageClass,
                "Retain",
                claim
                    .metadata()
                    .map(it -> new OriginalClaim(it).accessModes())
                    .filter(it -> !it.isEmpty())
                    .orElseGet(() ->
                        volume.spec().uses().stream()
                            .map(ClaimManifests::accessMode)
                            .distinct()
                            .toList()),
                use(volume).block() ? Optional.empty() : Optional.of(fsType),
                List.of(),
                secret,
                secret)
            .template(claim.namespace(), claim.name(), claim.labels(), Map.of())
            .replacing(claim.metadata()));
  }

  private static String accessMode(VolumeUse use) {
    return switch (use.accessMode()) {
      case "SINGLE_NODE_SINGLE_WRITER" -> "ReadWriteOncePod";
      case "MULTI_NODE_MULTI_WRITER" -> "ReadWriteMany";
      case "MULTI_NODE_READER_ONLY" -> "ReadOnlyMany";
      default -> "ReadWriteOnce";
    };
  }

  /** A name given through the CLI need not be a valid object name. */
  private static String volumeName(VolumeRecord volume) {
    String name = volume.spec().name();
    return name.matches("[a-z0-9]([a-z0-9-]*[a-z0-9])?") ? name : volume.id().value();
  }

  private static VolumeUse use(VolumeRecord volume) {
    return volume.spec().uses().getFirst();
  }
}
