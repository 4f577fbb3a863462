package io.ashlar.controller.recovery;

import io.ashlar.model.Membership;
import io.ashlar.model.MembershipRecovery.Copy;
import io.ashlar.model.VolumeId;
import java.util.List;
import java.util.Optional;

/**
 * What the responding nodes know of one volume.
 *
 * @param coordinators the memberships that running coordinators hold
 */
record Evidence(
    VolumeId volume, List<SavedRecord> saved, List<Copy> copies, List<Membership> coordinators) {
  Optional<SavedRecord> newest() {
    return saved.stream().max(SavedRecord.OLDEST_FIRST);
  }
}
