package io.ashlar.controller.api.volume;

import io.ashlar.controller.state.ClaimTemplate;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.volume.ClaimName;
import java.util.Optional;

/** A volume that was restored or copied, and the claim that was created for it. */
record BoundVolumeJson(
    String id, String name, Optional<ClaimName> claim, Optional<String> keySecret) {
  static BoundVolumeJson of(VolumeRecord volume, Optional<ClaimTemplate> claim) {
    return new BoundVolumeJson(
        volume.id().value(),
        volume.spec().name(),
        claim.map(it -> new ClaimName(it.namespace(), it.name())),
        claim.map(ClaimTemplate::keySecret).filter(it -> !it.isEmpty()));
  }
}
