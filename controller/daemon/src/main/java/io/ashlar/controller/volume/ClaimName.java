package io.ashlar.controller.volume;

import io.ashlar.controller.cluster.request.Checks;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A PersistentVolumeClaim. */
public record ClaimName(String namespace, String name) {
  private static final Pattern FORM =
      Pattern.compile("(?:([a-z0-9][-a-z0-9]{0,62})/)?([a-z0-9][-.a-z0-9]{0,252})");

  /** From {@code NAMESPACE/NAME}, or a name in the given namespace. */
  public static ClaimName parse(String text, String defaultNamespace) {
    Matcher parts = FORM.matcher(text);
    if (!parts.matches()) {
      throw Checks.invalid(
          "invalid claim '%s': expected NAME or NAMESPACE/NAME, such as shop/data", text);
    }
    return new ClaimName(
        Objects.requireNonNullElse(parts.group(1), defaultNamespace), parts.group(2));
  }

  @Override
  public String toString() {
    return namespace + "/" + name;
  }
}
