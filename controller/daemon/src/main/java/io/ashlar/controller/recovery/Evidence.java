package io.ashlar.controller.recovery;

import io.ashlar.controller.state.ContentSource;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.model.Membership;
import io.ashlar.model.MembershipRecovery.Copy;
import io.ashlar.model.VolumeId;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * What the responding nodes know of one volume.
 *
 * @param coordinators the memberships that running coordinators hold
 */
record Evidence(
    VolumeId volume, List<SavedRecord> saved, List<Copy> copies, List<Membership> coordinators) {
  /** A clone has more origins than its source, which may be a clone too. */
  static final Comparator<Evidence> CLONES_FIRST =
      Comparator.comparingInt(it ->
          it.newest()
              .flatMap(saved -> saved.record().source())
              .filter(ContentSource::needed)
              .map(source -> -1 - source.origins().size())
              .orElse(0));

  Optional<SavedRecord> newest() {
    return saved.stream().max(SavedRecord.OLDEST_FIRST);
  }

  /** The volume that this clone still reads from. */
  Optional<VolumeId> neededSource() {
    return newest()
        .map(SavedRecord::record)
        .filter(VolumeRecord::needsSource)
        .flatMap(VolumeRecord::source)
        .map(ContentSource::volume);
  }
}
