package io.ashlar.cli.view;

import io.ashlar.cli.client.generated.Copy;
import io.ashlar.cli.client.generated.CopyResync;
import io.ashlar.cli.client.generated.CopyState;
import io.ashlar.cli.client.generated.Volume;
import io.ashlar.model.ByteSizes;

/** The progress line of a volume whose replicas are being resynced. */
public final class ResyncProgress {
  private ResyncProgress() {}

  /** Each replica has an equal share of the bar, which its resync fills. */
  public static String line(Volume volume) {
    ReplicaCounts replicas = ReplicaCounts.of(volume);
    double done = replicas.inSync();
    long leftBytes = 0;
    long secondsLeft = 0;
    long rate = 0;
    for (Copy replica : volume.copies()) {
      if (replica.resync().isEmpty()) {
        continue;
      }
      CopyResync resync = replica.resync().get();
      long totalBytes = resync.leftBytes() + resync.doneBytes();
      if (totalBytes > 0 && !replica.state().is(CopyState.IN_SYNC)) {
        done += (double) resync.doneBytes() / totalBytes;
      }
      leftBytes += resync.leftBytes();
      rate += resync.bytesPerSecond();
      secondsLeft = Math.max(secondsLeft, resync.secondsLeft());
    }
    String line =
        ProgressLine.withBar(
            done / replicas.desired(),
            "%d of %d replicas in sync".formatted(replicas.inSync(), replicas.desired()));
    return leftBytes == 0 ? line : line + remainder(leftBytes, rate, secondsLeft);
  }

  /** The bytes left and, once it is known, the time and the rate, each after a comma. */
  static String remainder(long leftBytes, long rate, long secondsLeft) {
    String line = ", " + ByteSizes.text(leftBytes) + " left";
    return rate == 0
        ? line
        : line
            + ", about %s at %s/s".formatted(ProgressLine.time(secondsLeft), ByteSizes.text(rate));
  }
}
