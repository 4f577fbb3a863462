package io.ashlar.cli.claim;

import static io.ashlar.model.Invariants.require;

import com.fasterxml.jackson.databind.JsonNode;
import io.ashlar.cli.client.Kubernetes;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The namespace and name of a PersistentVolumeClaim. */
public record ClaimId(String namespace, String name) {
  private static final Pattern FORM =
      Pattern.compile("([a-z0-9][-a-z0-9]{0,62})/([a-z0-9][-.a-z0-9]{0,252})");

  public static ClaimId parse(String text) {
    Matcher parts = FORM.matcher(text);
    require(
        parts.matches(), "invalid claim '%s': expected NAMESPACE/CLAIM, such as shop/data", text);
    return new ClaimId(parts.group(1), parts.group(2));
  }

  /** From a claim's metadata, or a volume's claimRef. */
  static ClaimId of(JsonNode reference) {
    return new ClaimId(reference.path("namespace").asText(), reference.path("name").asText());
  }

  /** The path of a core collection in the claim's namespace. */
  public String collection(String plural) {
    return Kubernetes.inNamespace(namespace, "/" + plural);
  }

  public String path() {
    return collection("persistentvolumeclaims") + "/" + name;
  }

  @Override
  public String toString() {
    return namespace + "/" + name;
  }
}
