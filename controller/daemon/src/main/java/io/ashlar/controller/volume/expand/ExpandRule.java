package io.ashlar.controller.volume.expand;

import io.ashlar.controller.platform.FileSystemUse;
import io.ashlar.model.Blocks;
import io.ashlar.model.ByteSizes;
import io.ashlar.model.VolumeParameter;
import java.util.Map;
import java.util.Optional;

/**
 * A volume's auto-expand parameters. Pure.
 *
 * @param step a canonical size or percentage
 */
record ExpandRule(int thresholdPercent, String step, long maxBytes) {
  private static final long MIB = 1L << 20;
  private static final long GIB = 1L << 30;

  /** Empty if the volume does not expand by rule. */
  static Optional<ExpandRule> of(Map<String, String> settings) {
    if (!settings.containsKey(VolumeParameter.AUTO_EXPAND.key())) {
      return Optional.empty();
    }
    long max = ByteSizes.parse(VolumeParameter.AUTO_EXPAND_MAX.in(settings));
    return Optional.of(
        new ExpandRule(
            Integer.parseInt(VolumeParameter.AUTO_EXPAND.in(settings)),
            VolumeParameter.AUTO_EXPAND_STEP.in(settings),
            max == 0 ? Blocks.VOLUME_BYTES_MAX : max));
  }

  boolean isDue(FileSystemUse use) {
    return use.percent() >= thresholdPercent;
  }

  /** Halfway from the threshold to full: an expansion should have happened by now. */
  boolean isOverdue(FileSystemUse use) {
    return use.percent() >= (thresholdPercent + 100) / 2.0;
  }

  /** As many steps as bring the file system below the threshold, whatever the maximum. */
  long wantedBytes(long sizeBytes, FileSystemUse use) {
    boolean relative = step.endsWith("%");
    long stepBytes =
        relative
            ? Math.ceilDiv(sizeBytes * Long.parseLong(step.replace("%", "")), 100)
            : ByteSizes.parse(step);
    long lackingBytes = (long) (sizeBytes * (use.percent() / thresholdPercent - 1));
    long wanted = sizeBytes + (lackingBytes / stepBytes + 1) * stepBytes;
    long unit = relative && wanted > 10 * GIB ? GIB : MIB;
    return Math.ceilDiv(wanted, unit) * unit;
  }

  /** Where a limit allows only part of a step, less than this is not worth an expansion. */
  static long growthBytesMin(long sizeBytes) {
    return Math.max(MIB, sizeBytes / 100);
  }

  static long wholeMebibytes(long bytes) {
    return bytes / MIB * MIB;
  }
}
