package io.ashlar.controller.internal.volume;

import io.ashlar.controller.internal.parameter.Parameters;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.model.VolumeParameter;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;

/** Works out what the labels of a claim change. Pure. */
final class LabelEdits {
  private LabelEdits() {}

  /**
   * The normalised values of the labels that were added or edited, if the volume has other values.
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
    Stream.of(VolumeParameter.values()).forEach(it -> changes.remove(it.key(), it.in(current)));
    changes.remove(VolumeParameter.RESTORE_FROM.key()); // it matters only before the volume exists
    changes.remove(VolumeParameter.RESTORE_POINT.key());
    return changes;
  }

  private static String normalisedKey(String key) {
    return VolumeParameter.find(key)
        .map(it -> it == VolumeParameter.NOCOMPRESS ? VolumeParameter.COMPRESSION : it)
        .map(it -> it == VolumeParameter.DISK_SELECTOR ? VolumeParameter.DISK_CLASS : it)
        .map(VolumeParameter::key)
        .orElse(key);
  }
}
