package io.ashlar.controller.cluster.parameter;

import static io.ashlar.model.VolumeParameter.LOCKED;

import io.ashlar.controller.cluster.request.Checks;
import io.ashlar.model.VolumeParameter;
import io.ashlar.model.VolumeParameter.Support;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Enforces {@code ashlar.io/locked} against what the owner of a claim can ask for. It compares
 * effective values, so a lock also holds against a key that changes another. Pure.
 */
public final class ParameterLocks {
  private ParameterLocks() {}

  /** Refuses parameters, in any spelling, that would override a locked one of a StorageClass. */
  public static void requireKeptInClass(
      Map<String, String> storageClass, Map<String, String> overrides) {
    requireKept(Parameters.ofClass(storageClass), Parameters.ofClass(overrides));
  }

  /** Refuses normalised overrides that would change a locked value, or the locks themselves. */
  public static void requireKept(Map<String, String> base, Map<String, String> overrides) {
    if (!overrides.getOrDefault(LOCKED.key(), LOCKED.in(base)).equals(LOCKED.in(base))) {
      throw Checks.invalid(
          "'%s' can be set only in a StorageClass, or by an administrator with 'ashlar volume set':"
              + " remove it",
          LOCKED.key());
    }
    List<VolumeParameter> locked = lockedIn(base);
    if (locked.isEmpty() || overrides.isEmpty()) {
      return;
    }
    Map<String, String> before = effective(base, Map.of());
    Map<String, String> after = effective(base, overrides);
    for (VolumeParameter each : locked) {
      if (!each.in(before).equals(each.in(after))) {
        throw Checks.invalid(
            "'%s' is locked at '%s' and cannot become '%s': remove the override, or ask an"
                + " administrator",
            each.key(), each.in(before), each.in(after));
      }
    }
  }

  public static List<VolumeParameter> lockedIn(Map<String, String> values) {
    List<String> names = List.of(LOCKED.in(values).split(",", -1));
    return VolumeParameter.with(Support.MUTABLE, Support.IMMUTABLE).stream()
        .filter(it -> it != VolumeParameter.RESTORE_POINT) // a pending claim has no other way out
        .filter(it -> names.contains("all") || names.contains(it.text()))
        .toList();
  }

  private static Map<String, String> effective(
      Map<String, String> base, Map<String, String> overrides) {
    Map<String, String> values = new HashMap<>(base);
    values.putAll(overrides);
    values.remove(VolumeParameter.FAILURE_TOLERANCE.key());
    values.put(
        VolumeParameter.FAILURE_MODE.key(), Parameters.of(base, overrides).failureMode().text());
    return values;
  }
}
