package io.ashlar.controller.state;

import io.ashlar.model.CloneSource;
import io.ashlar.model.Snapshot;
import io.ashlar.model.StoredAs;
import io.ashlar.model.VolumeId;
import java.util.List;
import java.util.Objects;

/**
 * What a volume was made from.
 *
 * @param volume whose snapshot it was
 * @param snapshot its number
 * @param origins of blocks that the volume did not write itself, by rising epoch
 * @param direct it was made from the volume itself: the snapshot was taken for that only
 * @param needed copies have yet to take some of it over, and the snapshot has to stay
 * @param version the snapshot's; 0 if it is not needed any more and nobody has noted it
 */
public record ContentSource(
    @StoredAs("volume") VolumeId volume,
    @StoredAs("snapshot") int snapshot,
    @StoredAs("origins") List<Origin> origins,
    @StoredAs("direct") Boolean direct,
    @StoredAs("needed") Boolean needed,
    @StoredAs("version") Long version) {
  /**
   * Blocks of versions up to this epoch, and above that of the origin before, were written to it.
   */
  public record Origin(
      @StoredAs(value = "volume", identity = true) VolumeId volume,
      @StoredAs("lastEpoch") int lastEpoch) {}

  public ContentSource {
    origins = List.copyOf(origins);
    direct = Objects.requireNonNullElse(direct, false); // older records have neither
    needed = Objects.requireNonNullElse(needed, false);
    version = Objects.requireNonNullElse(version, 0L);
  }

  /** All copies have everything themselves. */
  public ContentSource takenOver() {
    return new ContentSource(volume, snapshot, origins, direct, false, version);
  }

  /** What copies of the new volume begin with. */
  public CloneSource forCopies() {
    return new CloneSource(volume, new Snapshot(snapshot, version));
  }

  public boolean is(VolumeId itsVolume, int number) {
    return volume.equals(itsVolume) && snapshot == number;
  }
}
