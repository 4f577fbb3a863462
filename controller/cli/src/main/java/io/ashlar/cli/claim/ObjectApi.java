package io.ashlar.cli.claim;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ashlar.cli.support.Failure;
import java.util.List;
import java.util.Optional;

/**
 * Kubernetes objects by their API paths. A conflicting write and an unavailable API server are
 * {@link Pending}.
 */
public interface ObjectApi {
  Optional<JsonNode> find(String path) throws Failure, Pending, InterruptedException;

  /**
   * @param method POST, PATCH with a JSON merge patch, or DELETE
   */
  JsonNode write(String method, String path, JsonNode body)
      throws Failure, Pending, InterruptedException;

  /** Empty if it cannot be read. */
  String lastLogLine(String podPath, String container) throws InterruptedException;

  default List<JsonNode> list(String collection) throws Failure, Pending, InterruptedException {
    return find(collection).stream().flatMap(it -> it.path("items").valueStream()).toList();
  }

  default void create(String collection, JsonNode object)
      throws Failure, Pending, InterruptedException {
    var _ = write("POST", collection, object);
  }

  /** Runs a creation through admission and quotas. The name may be taken. */
  default void checkAdmission(String collection, JsonNode object)
      throws Failure, Pending, InterruptedException {
    create(collection + "?dryRun=All", object);
  }

  /** Applies only if the object has not changed since it was read. */
  default void patch(String path, JsonNode read, ObjectNode patch)
      throws Failure, Pending, InterruptedException {
    patch.withObject("/metadata").set("resourceVersion", read.at("/metadata/resourceVersion"));
    var _ = write("PATCH", path, patch);
  }

  /** Spares an object that has changed or been replaced since it was read. */
  default void delete(String path, JsonNode read) throws Failure, Pending, InterruptedException {
    if (!isTerminating(read)) {
      ObjectNode options = object();
      options
          .withObject("/preconditions")
          .set("resourceVersion", read.at("/metadata/resourceVersion"));
      var _ = write("DELETE", path, options);
    }
  }

  static ObjectNode object() {
    return JsonNodeFactory.instance.objectNode();
  }

  static String name(JsonNode object) {
    return object.at("/metadata/name").asText();
  }

  static boolean isTerminating(JsonNode object) {
    return object.path("metadata").hasNonNull("deletionTimestamp");
  }
}
