package io.ashlar.controller.protection.schedule;

import com.google.common.base.Ascii;
import io.ashlar.controller.state.Sha256;
import io.ashlar.controller.state.backup.ScheduleSpec;

/**
 * Names the schedule that stands for an {@code AshlarClaimSchedule}. Retention goes by that name,
 * so it must be the same in every cluster and release. It ends in a checksum, which marks the
 * schedule as managed without a field in its record.
 */
public final class ClaimScheduleNames {
  private static final int CHECKSUM_LENGTH = 8;

  private ClaimScheduleNames() {}

  public static String of(String namespace, String resource) {
    String own =
        resource.matches("[-a-z0-9]{1,31}")
            ? resource
            : Ascii.truncate(resource.replace('.', '-'), 22, "") + "-" + checksum(resource);
    return signed(own + "-" + Ascii.truncate(namespace, 20, ""), namespace);
  }

  public static boolean isManaged(String name, ScheduleSpec spec) {
    int stemLength = name.length() - CHECKSUM_LENGTH - 1;
    return stemLength > 0 && name.equals(signed(name.substring(0, stemLength), spec.namespace()));
  }

  private static String signed(String stem, String namespace) {
    return stem + "-" + checksum(namespace + "/" + stem);
  }

  private static String checksum(String text) {
    return Sha256.hex(text).substring(0, CHECKSUM_LENGTH);
  }
}
