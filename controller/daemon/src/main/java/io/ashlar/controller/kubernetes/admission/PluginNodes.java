package io.ashlar.controller.kubernetes.admission;

import static io.ashlar.model.Invariants.require;

import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * The nodes on which the node plugin runs.
 *
 * @param selector labels that they all have, as {@code KEY=VALUE} or {@code KEY}
 */
public record PluginNodes(List<String> selector) {
  static final String LABEL_VALUE = "[A-Za-z0-9]([-\\w.]{0,61}[A-Za-z0-9])?";

  private static final String DNS_LABEL = "[a-z0-9]([-a-z0-9]*[a-z0-9])?";
  private static final Pattern LABEL =
      Pattern.compile("(%1$s(\\.%1$s)*/)?%2$s(=(%2$s)?)?".formatted(DNS_LABEL, LABEL_VALUE));

  public PluginNodes {
    selector = List.copyOf(selector);
    // The API server would reject every pod that was given an invalid label.
    for (String label : selector) {
      require(
          LABEL.matcher(label).matches(),
          "--plugin-node-label '%s' is not a Kubernetes label: use KEY=VALUE or KEY",
          label);
    }
  }

  /** A label with one of these values, or with any value if there are none. */
  record Requirement(String key, List<String> values) {}

  List<Requirement> requirements() {
    return selector.stream()
        .map(label -> List.of(label.split("=", 2)))
        .map(parts -> new Requirement(parts.getFirst(), parts.subList(1, parts.size())))
        .toList();
  }

  public boolean matches(Map<String, String> labels) {
    return requirements().stream()
        .allMatch(it ->
            labels.containsKey(it.key())
                && (it.values().isEmpty() || it.values().contains(labels.get(it.key()))));
  }
}
