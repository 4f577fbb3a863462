package io.ashlar.cli.migrate;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ashlar.cli.claim.ObjectApi;
import io.ashlar.labels.DeploymentTool;
import io.ashlar.model.VolumeParameter;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The claims that a migration creates.
 *
 * @param original the manifest of the claim on its old volume
 */
record ClaimManifests(Plan plan, ObjectNode original) {
  /** On a temporary claim, the name of the claim that is being migrated. */
  static final String MIGRATION_OF = "ashlar.io/migration-of";

  static final String SECTOR_SIZE = "ashlar.io/sector-size";

  static boolean isBlock(JsonNode claim) {
    return claim.at("/spec/volumeMode").asText().equals("Block");
  }

  static boolean isShared(JsonNode claim) {
    return hasMode(claim, "ReadWriteMany") || hasMode(claim, "ReadOnlyMany");
  }

  static boolean hasMode(JsonNode claim, String mode) {
    return claim.at("/spec/accessModes").valueStream().anyMatch(it -> it.asText().equals(mode));
  }

  /** The user's claim on the new volume. */
  ObjectNode migrated() {
    ObjectNode claim = original.deepCopy();
    ObjectNode spec = claim.withObject("/spec").put("storageClassName", plan.storageClass());
    spec.remove(List.of("volumeName", "selector", "dataSource", "dataSourceRef"));
    if (!plan.source().ashlar()) {
      spec.remove("volumeAttributesClassName");
    }
    if (plan.sizeChosen()) {
      spec.withObject("/resources/requests").put("storage", plan.size());
    }
    if (!plan.sectorSize().isEmpty()) {
      claim.withObject("/metadata/labels").put(SECTOR_SIZE, plan.sectorSize());
    }
    DeploymentTool.protection(
            texts(claim.at("/metadata/labels")), texts(claim.at("/metadata/annotations")))
        .forEach((key, value) -> claim.withObject("/metadata/annotations").put(key, value));
    return claim;
  }

  private static Map<String, String> texts(JsonNode object) {
    return object
        .propertyStream()
        .collect(Collectors.toMap(Map.Entry::getKey, it -> it.getValue().asText()));
  }

  /** Has the old volume during the last pass. */
  ObjectNode source() {
    ObjectNode claim = temporary(original.deepCopy(), "source");
    claim.withObject("/spec").remove(List.of("dataSource", "dataSourceRef"));
    return claim;
  }

  /** Provisions the new volume, and has it until the copy is verified. */
  ObjectNode target() {
    ObjectNode claim = temporary(migrated(), "target");
    claim.withObject("/spec/resources/requests").put("storage", plan.size());
    if (isShared(claim) && !hasMode(claim, "ReadWriteMany")) {
      claim.withArray("/spec/accessModes").insert(0, "ReadWriteMany");
    }
    return claim;
  }

  /** Of the labels it keeps the volume parameters. With the others, Argo CD would prune it. */
  private ObjectNode temporary(ObjectNode claim, String role) {
    ObjectNode metadata = claim.withObject("/metadata").put("name", plan.temporaryName(role));
    metadata.remove("ownerReferences");
    metadata
        .withObject("/labels")
        .properties()
        .removeIf(it -> !VolumeParameter.hasPrefix(it.getKey()));
    metadata
        .withObject("/annotations")
        .put(MIGRATION_OF, ObjectApi.name(original))
        .remove(
            List.of("kubectl.kubernetes.io/last-applied-configuration", DeploymentTool.OUTDATED));
    return claim;
  }
}
