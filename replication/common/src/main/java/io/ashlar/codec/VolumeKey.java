package io.ashlar.codec;

import static io.ashlar.model.Invariants.require;

import io.ashlar.model.VolumeId;
import java.util.List;

/**
 * What it takes to read and write an encrypted volume: its data key, and under which volume's id
 * each of its blocks was encrypted. A block that a volume has from its source keeps the version,
 * and so the epoch, that it got there; all epochs of the volume itself are higher.
 *
 * @param origins by rising epoch; the last one is the volume itself
 */
public record VolumeKey(DataKey data, List<Origin> origins) {
  /**
   * @param lastEpoch highest one of the versions that blocks got in this volume
   */
  public record Origin(VolumeId volume, int lastEpoch) {}

  public VolumeKey {
    origins = List.copyOf(origins);
    int before = -1;
    for (Origin origin : origins) {
      require(origin.lastEpoch > before, "origins %s are not in the order of epochs", origins);
      before = origin.lastEpoch;
    }
    require(before == Integer.MAX_VALUE, "origins %s: the last one has to go on", origins);
  }

  /** Of a volume that has nothing from another one. */
  public static VolumeKey of(DataKey data, VolumeId volume) {
    return new VolumeKey(data, List.of(new Origin(volume, Integer.MAX_VALUE)));
  }

  /** Where blocks of this epoch were written. */
  VolumeId origin(int epoch) {
    int at = 0;
    while (origins.get(at).lastEpoch < epoch) {
      at++;
    }
    return origins.get(at).volume;
  }
}
