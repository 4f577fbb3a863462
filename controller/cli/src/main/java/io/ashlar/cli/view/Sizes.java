package io.ashlar.cli.view;

import io.ashlar.model.ByteSizes;
import java.util.Optional;

/** Byte counts that the views share. */
final class Sizes {

  private Sizes() {}

  /** A dash if the size is not known. */
  static String ifKnown(Optional<Long> bytes) {
    return bytes.map(ByteSizes::text).orElse("-");
  }

  /** What is not free, divided into data and reserve. */
  static String used(long totalBytes, long freeBytes, long reservedBytes) {
    return "%s of data, %s reserved for the index"
        .formatted(
            ByteSizes.text(totalBytes - freeBytes - reservedBytes), ByteSizes.text(reservedBytes));
  }
}
