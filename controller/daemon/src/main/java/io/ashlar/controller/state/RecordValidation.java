package io.ashlar.controller.state;

import io.ashlar.model.MembershipValidation;
import java.util.Optional;

/**
 * What a coordinator relies on in a volume's record. No transition breaks these rules, so only an
 * edit or a bug does. Pure.
 */
public final class RecordValidation {
  private RecordValidation() {}

  /** Completes a sentence whose subject is the record. */
  public static Optional<String> violation(VolumeRecord record) {
    if (!record.exists()) {
      return Optional.empty();
    }
    if (record.spec().sizeBytes() <= 0) {
      return Optional.of("has a size of %d bytes".formatted(record.spec().sizeBytes()));
    }
    return MembershipValidation.violation(record.membership());
  }

  public static boolean lacksRollbackSnapshot(VolumeRecord record) {
    return MembershipValidation.lacksRollbackSnapshot(record.membership());
  }

  /** Before a node gets the record, or the volume. */
  public static void require(VolumeRecord record) {
    Optional<String> violation = violation(record);
    if (violation.isPresent()) {
      throw new RefusedException(
          RefusedException.Kind.WRONG_STATE,
          "volume %s is quarantined, because its record %s. 'ashlar status' shows the remedy",
          record.id(),
          violation.get());
    }
  }
}
