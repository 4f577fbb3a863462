package io.ashlar.controller.state;

import io.ashlar.model.Snapshot;
import io.ashlar.model.VolumeId;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * How snapshots are called outside: by the id of their volume, so that its record is found, and
 * their number.
 */
public record SnapshotIds(String volumeId, int number) {
  private static final Pattern ID = Pattern.compile("(vol-[0-9a-f-]+)@([1-9][0-9]{0,9})");

  public static String of(VolumeId volume, int number) {
    return volume.value() + "@" + number;
  }

  /** Empty for what was never an id of ours. */
  public static Optional<SnapshotIds> parse(String id) {
    Matcher matcher = ID.matcher(id);
    if (!matcher.matches() || VolumeKeys.ofId(matcher.group(1)).isEmpty()) {
      return Optional.empty();
    }
    long number = Long.parseLong(matcher.group(2));
    return number > Snapshot.NUMBER_MAX
        ? Optional.empty()
        : Optional.of(new SnapshotIds(matcher.group(1), (int) number));
  }
}
