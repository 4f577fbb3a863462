package io.ashlar.controller.platform.resource;

import java.util.List;
import java.util.Locale;

/**
 * A kind of custom resource. Its definition and its reference are generated from this and from the
 * annotations of the two records, whose absent fields are null.
 *
 * @param revision raise it with every change: controllers apply only a newer definition
 * @param status {@code Void} if the kind has none
 */
public record ResourceKind<S, T>(
    String name,
    boolean namespaced,
    int revision,
    String description,
    Class<S> spec,
    Class<T> status,
    List<Column> columns) {
  public static final String GROUP = "ashlar.io";
  public static final String VERSION = "v1alpha1";

  /** A column of {@code kubectl get}. The age follows the last one. */
  public record Column(String name, String type, String jsonPath) {
    public static Column text(String name, String jsonPath) {
      return new Column(name, "string", jsonPath);
    }
  }

  public String plural() {
    String singular = name.toLowerCase(Locale.ROOT);
    return singular.endsWith("y") ? singular.replaceFirst("y$", "ies") : singular + "s";
  }
}
