package io.ashlar.controller.cluster.parameter;

import static io.ashlar.model.VolumeParameter.COMPRESSION;
import static io.ashlar.model.VolumeParameter.NOCOMPRESS;
import static io.ashlar.model.VolumeParameter.ONDAT_PREFIX;
import static io.ashlar.model.VolumeParameter.PREFIX;

import io.ashlar.controller.cluster.request.Checks;
import io.ashlar.model.Compression;
import io.ashlar.model.VolumeParameter;
import io.ashlar.model.VolumeParameter.Support;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Validates parameters against the {@link VolumeParameter} table, and normalises their spelling.
 */
public final class ParameterParser {
  private ParameterParser() {}

  /**
   * An {@code ashlar.io/} key overrides the same key under Ondat's prefix.
   *
   * @param what "parameter" or "label", for messages
   */
  public static SortedMap<String, String> normalise(String what, Map<String, String> given) {
    SortedMap<String, String> values = new TreeMap<>();
    Set<VolumeParameter> overriding = new HashSet<>();
    List<String> keys =
        given.keySet().stream()
            .filter(key -> !isForSidecars(key))
            .sorted(
                Comparator.comparing((String key) -> !key.startsWith(PREFIX))
                    .thenComparing(Comparator.naturalOrder()))
            .toList();
    for (String key : keys) {
      VolumeParameter parameter = parameter(what, key);
      if (key.startsWith(PREFIX)) {
        overriding.add(parameter);
      } else if (overriding.contains(parameter)) {
        continue;
      }
      String value = canonical(parameter, given.get(key));
      String other = values.put(parameter.key(), value);
      if (other != null && !other.equals(value)) {
        throw Checks.invalid(
            "%s '%s' is given in two spellings, as '%s' and '%s': remove one",
            what, parameter.key(), other, value);
      }
    }
    replaceNocompress(what, values);
    replaceDiskSelector(what, values);
    return values;
  }

  /** The provisioner honours the deprecated {@code fsType}, and passes it on as well. */
  private static boolean isForSidecars(String key) {
    return key.startsWith("csi.storage.k8s.io/") || key.equalsIgnoreCase("fstype");
  }

  private static VolumeParameter parameter(String what, String key) {
    VolumeParameter parameter =
        VolumeParameter.find(key)
            .orElseThrow(() ->
                Checks.invalid(
                    "%s '%s' is not known; the nearest valid key is '%s'; known are, after %s"
                        + " (or %s): %s",
                    what,
                    key,
                    VolumeParameter.nearest(key).key(),
                    PREFIX,
                    ONDAT_PREFIX,
                    names(Support.MUTABLE, Support.IMMUTABLE)));
    if (parameter.support() == Support.REFUSED) {
      throw Checks.invalid(
          "%s '%s' is not available yet: remove it. %s", what, key, parameter.description());
    }
    return parameter;
  }

  private static String canonical(VolumeParameter parameter, String value) {
    return parameter
        .type()
        .canonical(value)
        .orElseThrow(() ->
            Checks.invalid(
                "'%s' is '%s': want %s", parameter.key(), value, parameter.type().expected()));
  }

  /** Done before a claim is merged with its class, so that the claim wins with either key. */
  private static void replaceNocompress(String what, Map<String, String> values) {
    String off = values.remove(NOCOMPRESS.key());
    if (off == null) {
      return;
    }
    boolean none = Boolean.parseBoolean(off);
    String codec =
        values.putIfAbsent(COMPRESSION.key(), (none ? Compression.NONE : Compression.LZ4).text());
    if (codec != null && none != codec.equals(Compression.NONE.text())) {
      throw Checks.invalid(
          "%s '%s' is '%s' and '%s' is '%s': they contradict each other",
          what, NOCOMPRESS.key(), off, COMPRESSION.key(), codec);
    }
  }

  private static void replaceDiskSelector(String what, Map<String, String> values) {
    String selected = values.remove(VolumeParameter.DISK_SELECTOR.key());
    if (selected == null) {
      return;
    }
    String named = values.putIfAbsent(VolumeParameter.DISK_CLASS.key(), selected);
    if (named != null && !named.equals(selected)) {
      throw Checks.invalid(
          "%s '%s' is '%s' and '%s' is '%s': they contradict each other",
          what,
          VolumeParameter.DISK_SELECTOR.key(),
          selected,
          VolumeParameter.DISK_CLASS.key(),
          named);
    }
  }

  /** Refuses normalised parameters that can be set at creation only. */
  static void requireMutable(Map<String, String> values) {
    for (VolumeParameter parameter : VolumeParameter.with(Support.IMMUTABLE)) {
      if (values.containsKey(parameter.key())) {
        throw Checks.invalid(
            "parameter '%s' cannot be changed yet on an existing volume%s; after %s these can: %s",
            parameter.key(),
            parameter == VolumeParameter.SECTOR_SIZE
                ? ", but a clone can have another size: use 'ashlar volume create COPY --from-volume VOLUME sector-size=%s', or that label on a claim with a dataSource"
                    .formatted(values.get(parameter.key()))
                : "",
            PREFIX,
            names(Support.MUTABLE));
      }
    }
  }

  private static String names(Support... supports) {
    return VolumeParameter.with(supports).stream()
        .map(VolumeParameter::text)
        .collect(Collectors.joining(", "));
  }
}
