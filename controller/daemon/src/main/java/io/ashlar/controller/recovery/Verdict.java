package io.ashlar.controller.recovery;

import io.ashlar.model.Membership;
import java.util.Optional;

/**
 * Whether and how a volume can be recovered.
 *
 * @param membership present if it can
 */
record Verdict(RecoveryPlan.State state, String detail, Optional<Membership> membership) {
  static Verdict held(RecoveryPlan.State state, String format, Object... arguments) {
    return new Verdict(state, format.formatted(arguments), Optional.empty());
  }
}
