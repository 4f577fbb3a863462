package io.ashlar.cli.migrate;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ashlar.cli.claim.ClaimId;
import io.ashlar.cli.claim.ObjectApi;
import io.ashlar.cli.claim.Pending;
import io.ashlar.cli.client.Kubernetes;
import io.ashlar.cli.support.ExitCodes;
import io.ashlar.cli.support.Failure;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.UUID;

/**
 * Keeps a claim's migration in a ConfigMap, with compare-and-set. That is in Ashlar's namespace: a
 * tenant who could edit it could have an administrator bind any volume to the tenant's claim.
 */
final class MigrationStore {
  private static final ObjectMapper JSON = new ObjectMapper();

  private final ObjectApi api;
  private final ClaimId claim;
  private final String collection;
  private final String name;
  private Optional<JsonNode> stored = Optional.empty();

  MigrationStore(ObjectApi api, String namespace, ClaimId claim) {
    this.api = api;
    this.claim = claim;
    this.collection = Kubernetes.inNamespace(namespace, "/configmaps");
    this.name =
        "ashlar-migration-"
            + UUID.nameUUIDFromBytes(claim.toString().getBytes(StandardCharsets.UTF_8));
  }

  Optional<MigrationState> load() throws Failure, Pending, InterruptedException {
    stored = api.find(path());
    if (stored.isEmpty()) {
      return Optional.empty();
    }
    try {
      return Optional.of(
          JSON.readValue(stored.get().at("/data/state").asText(), MigrationState.class));
    } catch (JsonProcessingException unreadable) {
      throw new Failure(
          ExitCodes.FAILED,
          "cannot read the migration in ConfigMap %s: %s"
              .formatted(name, unreadable.getOriginalMessage()),
          "Use the version of the plugin that started it.");
    }
  }

  /** Replaces what was loaded or saved last. */
  void save(MigrationState state) throws Failure, Pending, InterruptedException {
    ObjectNode object = ObjectApi.object().put("apiVersion", "v1").put("kind", "ConfigMap");
    object
        .withObject("/data")
        .put("claim", claim.toString())
        .put("phase", state.phase.name())
        .put("state", JSON.valueToTree(state).toString());
    ObjectNode metadata = object.withObject("/metadata").put("name", name);
    metadata.withObject("/labels").put("app.kubernetes.io/component", "migration");
    ArrayNode owners = metadata.putArray("ownerReferences");
    if (state.phase == Phase.DONE) {
      // Only the way back is left, which ends with the old volume.
      Plan.Source source = state.plan.source();
      owners
          .addObject()
          .put("apiVersion", "v1")
          .put("kind", "PersistentVolume")
          .put("name", source.name())
          .put("uid", source.uid());
    }
    stored.ifPresent(it -> metadata.set("resourceVersion", it.at("/metadata/resourceVersion")));
    stored =
        Optional.of(
            stored.isPresent()
                ? api.write("PATCH", path(), object)
                : api.write("POST", collection, object));
  }

  void delete() throws Failure, Pending, InterruptedException {
    api.delete(path(), stored.orElseThrow());
  }

  private String path() {
    return collection + "/" + name;
  }
}
