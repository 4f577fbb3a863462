package io.ashlar.cli.claim;

import com.fasterxml.jackson.databind.JsonNode;
import io.ashlar.cli.client.binding.Urls;
import io.ashlar.cli.support.ExitCodes;
import io.ashlar.cli.support.Failure;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * An operator's object that controls a claim. The operator would create the claim again, empty,
 * while a migration has deleted it.
 *
 * @param reference from the claim's metadata
 */
public record ClaimOwner(ClaimId claim, JsonNode reference) {
  /** How an operator is told to leave its claims alone. */
  private record Pause(
      String group, String plural, String annotation, String value, String before) {}

  /** Empty for a StatefulSet, which the migration scales down itself. */
  public static Optional<ClaimOwner> of(JsonNode claim) {
    return Optional.of(ClaimWorkloads.controller(claim))
        .filter(it -> it.isObject() && !it.path("apiVersion").asText().startsWith("apps/"))
        .map(it -> new ClaimOwner(ClaimId.of(claim.path("metadata")), it));
  }

  public void requirePaused(ObjectApi api) throws Failure, Pending, InterruptedException {
    String version = reference.path("apiVersion").asText();
    Optional<Pause> pause =
        Stream.of(
                new Pause(
                    "postgresql.cnpg.io",
                    "clusters",
                    "cnpg.io/reconciliationLoop",
                    "disabled",
                    "Annotate it with cnpg.io/hibernation=on, wait for its pods to end"),
                new Pause(
                    "cdi.kubevirt.io",
                    "datavolumes",
                    "cdi.kubevirt.io/storage.prePopulated",
                    name(),
                    "Stop the virtual machine"))
            .filter(it -> version.matches(Pattern.quote(it.group) + "/[a-z0-9]+"))
            .findFirst();
    if (pause.isPresent()
        && api.find(
                "/apis/%s/namespaces/%s/%s/%s"
                    .formatted(version, claim.namespace(), pause.get().plural, Urls.encode(name())))
            .filter(it ->
                it.at("/metadata/annotations")
                    .path(pause.get().annotation)
                    .asText()
                    .equals(pause.get().value))
            .isPresent()) {
      return;
    }
    throw new Failure(
        ExitCodes.FAILED,
        "claim %s is controlled by %s, whose operator would create it again, empty"
            .formatted(claim, this),
        pause
            .map(it ->
                "%s, annotate %s with %s=%s, and repeat the command."
                    .formatted(it.before, this, it.annotation, it.value))
            .orElse("Pause or stop the operator, and repeat the command with --operator-paused."));
  }

  private String name() {
    return reference.path("name").asText();
  }

  @Override
  public String toString() {
    return reference.path("kind").asText() + " " + name();
  }
}
