package io.ashlar.cli.kit;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ashlar.cli.client.Kubernetes;
import io.ashlar.cli.client.binding.Urls;
import io.ashlar.cli.support.ExitCodes;
import io.ashlar.cli.support.Failure;
import io.ashlar.text.KeyLines;
import io.ashlar.text.TextFiles;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Kubernetes Secrets, by NAME in Ashlar's namespace or by NAMESPACE/NAME. */
record KitSecrets(Kubernetes kubernetes) {
  Map<String, String> read(String name) throws Failure, InterruptedException {
    return entries(find(name).orElseThrow(() -> missing(name)));
  }

  static Failure missing(String name) {
    return new Failure(
        ExitCodes.NOT_FOUND,
        "Secret " + name + " does not exist",
        "Check its name, or restore it from an earlier kit.");
  }

  /**
   * Existing entries stay.
   *
   * @param first whether the saved wrapping keys go above those that the Secret has, and so wrap
   *     new data
   */
  void merge(String name, Map<String, String> saved, boolean first)
      throws Failure, InterruptedException {
    Optional<ObjectNode> found = find(name);
    ObjectNode secret = found.orElseGet(JsonNodeFactory.instance::objectNode);
    secret
        .put("apiVersion", "v1")
        .put("kind", "Secret")
        .withObject("/metadata")
        .put("name", objectName(name));
    merged(entries(secret), saved, first).forEach(secret.withObject("/stringData")::put);
    var _ =
        found.isPresent()
            ? kubernetes.request("PUT", path(name), secret)
            : kubernetes.request("POST", collection(kubernetes.namespace(), name), secret);
  }

  /** The entries to write. Newer credentials are not mixed with saved ones. */
  static Map<String, String> merged(
      Map<String, String> present, Map<String, String> saved, boolean first) {
    if (present.isEmpty()) {
      return saved;
    }
    String entry = RecoveryKit.KEY_ENTRY;
    if (!saved.containsKey(entry) || present.containsKey("vault-address")) {
      return Map.of();
    }
    String own = present.getOrDefault(entry, "");
    String added = TextFiles.normalize(saved.get(entry));
    return Map.of(
        entry,
        String.join("\n", KeyLines.of(first ? added + "\n" + own : own + "\n" + added)) + "\n");
  }

  private Optional<ObjectNode> find(String name) throws Failure, InterruptedException {
    return switch (kubernetes.send("GET", path(name), _ -> {}).getStatus()) {
      case 404 -> Optional.empty();
      case 403 ->
          throw new Failure(
              ExitCodes.FAILED,
              "you may not read Secret " + name,
              "Ask a cluster administrator: the role ashlar-admin does not include Secrets.");
      default -> Optional.of((ObjectNode) kubernetes.get(path(name)));
    };
  }

  static Map<String, String> entries(JsonNode secret) {
    return secret
        .path("data")
        .propertyStream()
        .collect(
            Collectors.toMap(
                Map.Entry::getKey,
                it -> TextFiles.decode(Base64.getDecoder().decode(it.getValue().asText()))));
  }

  private String path(String name) {
    return path(kubernetes.namespace(), name);
  }

  static String path(String defaultNamespace, String name) {
    return collection(defaultNamespace, name) + "/" + Urls.encode(objectName(name));
  }

  private static String collection(String defaultNamespace, String name) {
    return Kubernetes.inNamespace(
        name.contains("/") ? name.substring(0, name.indexOf('/')) : defaultNamespace, "/secrets");
  }

  private static String objectName(String name) {
    return name.substring(name.indexOf('/') + 1);
  }
}
