package io.ashlar.controller.cluster.parameter;

import io.ashlar.controller.state.RefusedException;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * The parameters that a restored volume gets from its claim's labels. No label may keep it from
 * being restored. Pure.
 */
public final class LabelParameters {
  /** Placement is left out: it names nodes, zones and disks that another cluster lacks. */
  private static final Pattern PORTABLE =
      Pattern.compile(".*/(replicas|failure-mode|compression|keep-deleted|auto-expand.*|.*-limit)");

  private LabelParameters() {}

  /**
   * @param backedUp the values that were in effect, which a label need not have been
   */
  public static Map<String, String> of(
      Map<String, String> labels, Map<String, String> ofClass, Map<String, String> backedUp) {
    Map<String, String> all = new TreeMap<>();
    // In reverse order, so that ashlar.io/ overrides storageos.com/.
    new TreeMap<>(labels)
        .reversed()
        .forEach((key, value) -> all.putAll(ofLabel(Map.of(key, value), ofClass, backedUp)));
    return all;
  }

  private static Map<String, String> ofLabel(
      Map<String, String> label, Map<String, String> ofClass, Map<String, String> backedUp) {
    try {
      Map<String, String> parameter = new TreeMap<>(Parameters.ofClaim(label));
      parameter.keySet().removeIf(PORTABLE.asMatchPredicate().negate());
      parameter.replaceAll(backedUp::getOrDefault);
      ParameterLocks.requireKeptInClass(ofClass, parameter);
      return parameter;
    } catch (RefusedException invalidOrLocked) {
      return new HashMap<>();
    }
  }
}
