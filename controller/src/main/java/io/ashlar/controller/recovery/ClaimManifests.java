package io.ashlar.controller.recovery;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ashlar.controller.state.ClaimState;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.state.VolumeUse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Pre-bound PersistentVolumes and claims for existing volumes. Pure.
 *
 * @param keySecret NAMESPACE/NAME of the Secret for volumes that are encrypted with a user's key
 */
public record ClaimManifests(String storageClass, Optional<String> keySecret) {
  private static final String DRIVER = "csi.ashlar.io";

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
        .forEach(
            volume ->
                volume
                    .spec()
                    .claim()
                    .ifPresent(
                        claim ->
                            byClaim
                                .computeIfAbsent(
                                    claim.namespace() + "/" + claim.name(), _ -> new ArrayList<>())
                                .add(volume)));
    for (List<VolumeRecord> candidates : byClaim.values()) {
      candidates.forEach(volume -> items.add(persistentVolume(volume)));
      if (candidates.size() == 1) {
        items.add(claim(candidates.getFirst()));
      }
    }
    return list;
  }

  private ObjectNode persistentVolume(VolumeRecord volume) {
    ClaimState claim = volume.spec().claim().orElseThrow();
    ObjectNode object = object("PersistentVolume", volumeName(volume), volume);
    object.withObject("/metadata/annotations").put("pv.kubernetes.io/provisioned-by", DRIVER);
    ObjectNode spec = object.withObject("/spec").put("persistentVolumeReclaimPolicy", "Retain");
    spec.putObject("capacity").put("storage", quantity(volume));
    spec.putObject("claimRef").put("namespace", claim.namespace()).put("name", claim.name());
    ObjectNode csi =
        spec.putObject("csi").put("driver", DRIVER).put("volumeHandle", volume.id().value());
    if (!use(volume).block()) {
      csi.put("fsType", volume.fsType().isEmpty() ? use(volume).fsType() : volume.fsType());
    }
    if (keySecret.isPresent() && volume.key().filter(it -> !it.needsClusterKey()).isPresent()) {
      String[] secret = keySecret.get().split("/");
      for (String field : List.of("nodeStageSecretRef", "nodePublishSecretRef")) {
        csi.putObject(field).put("namespace", secret[0]).put("name", secret[1]);
      }
    }
    return object;
  }

  private ObjectNode claim(VolumeRecord volume) {
    ClaimState claim = volume.spec().claim().orElseThrow();
    ObjectNode object = object("PersistentVolumeClaim", claim.name(), volume);
    object.withObject("/metadata").put("namespace", claim.namespace());
    claim.labels().forEach((key, value) -> object.withObject("/metadata/labels").put(key, value));
    object.withObject("/spec").put("volumeName", volumeName(volume));
    object.withObject("/spec/resources/requests").put("storage", quantity(volume));
    return object;
  }

  private ObjectNode object(String kind, String name, VolumeRecord volume) {
    ObjectNode object =
        JsonNodeFactory.instance.objectNode().put("apiVersion", "v1").put("kind", kind);
    object.putObject("metadata").put("name", name);
    ArrayNode modes =
        object
            .putObject("spec")
            .put("storageClassName", storageClass)
            .put("volumeMode", use(volume).block() ? "Block" : "Filesystem")
            .putArray("accessModes");
    volume.spec().uses().stream().map(ClaimManifests::accessMode).distinct().forEach(modes::add);
    return object;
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

  private static String quantity(VolumeRecord volume) {
    return volume.spec().sizeBytes() / 1024 + "Ki";
  }

  private static VolumeUse use(VolumeRecord volume) {
    return volume.spec().uses().getFirst();
  }
}
