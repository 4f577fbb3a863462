package io.ashlar.controller.volume;

import io.ashlar.controller.cluster.parameter.Parameters;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.model.VolumeParameter;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Works out what the labels of a claim change. Pure. */
final class LabelEdits {
  /** These end with their label. Other values stay, because a change could cost redundancy. */
  private static final List<VolumeParameter> LIMITS =
      List.of(
          VolumeParameter.IOPS_LIMIT,
          VolumeParameter.IOPS_READ_LIMIT,
          VolumeParameter.IOPS_WRITE_LIMIT,
          VolumeParameter.BANDWIDTH_LIMIT,
          VolumeParameter.BANDWIDTH_READ_LIMIT,
          VolumeParameter.BANDWIDTH_WRITE_LIMIT);

  private LabelEdits() {}

  /**
   * The normalised values of the labels that were added or edited, if the volume has other values.
   * A limit whose label was removed returns to the value of its class.
   *
   * @throws RefusedException if one of these labels is invalid
   */
  static Map<String, String> changes(
      VolumeRecord volume, Map<String, String> before, Map<String, String> now) {
    Map<String, String> edited = new HashMap<>(now);
    edited.entrySet().removeAll(before.entrySet());
    Map<String, String> changes = Parameters.ofClaim(edited);

    // An unedited label for the same parameter may override or contradict the edited one.
    Map<String, String> related = new HashMap<>(now);
    related.keySet().removeIf(key -> !changes.containsKey(normalisedKey(key)));
    changes.entrySet().retainAll(Parameters.ofClaim(related).entrySet());

    Map<String, String> current = Parameters.ofVolume(volume);
    for (VolumeParameter limit : LIMITS) {
      // A value that was set in another way after the label stays.
      if (hasLabel(before, limit)
          && !hasLabel(now, limit)
          && limit.in(current).equals(volume.spec().labels().get(limit.key()))) {
        changes.put(limit.key(), limit.in(volume.spec().parameters()));
      }
    }
    Stream.of(VolumeParameter.values()).forEach(it -> changes.remove(it.key(), it.in(current)));
    changes.remove(VolumeParameter.RESTORE_FROM.key()); // it matters only before the volume exists
    changes.remove(VolumeParameter.RESTORE_POINT.key());
    return changes;
  }

  private static boolean hasLabel(Map<String, String> labels, VolumeParameter parameter) {
    return labels.keySet().stream()
        .map(LabelEdits::normalisedKey)
        .anyMatch(parameter.key()::equals);
  }

  private static String normalisedKey(String key) {
    return VolumeParameter.find(key)
        .map(it -> it == VolumeParameter.NOCOMPRESS ? VolumeParameter.COMPRESSION : it)
        .map(it -> it == VolumeParameter.DISK_SELECTOR ? VolumeParameter.DISK_CLASS : it)
        .map(VolumeParameter::key)
        .orElse(key);
  }
}
