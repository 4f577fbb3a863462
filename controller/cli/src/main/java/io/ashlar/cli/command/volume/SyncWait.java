package io.ashlar.cli.command.volume;

import io.ashlar.cli.client.Api;
import io.ashlar.cli.client.generated.Operations;
import io.ashlar.cli.client.generated.Volume;
import io.ashlar.cli.client.generated.VolumeState;
import io.ashlar.cli.support.Failure;
import io.ashlar.cli.view.ProgressLine;
import io.ashlar.cli.view.ReplicaCounts;
import io.ashlar.cli.view.ResyncProgress;
import java.io.PrintWriter;

/** Waits until all replicas of a volume are in sync, and shows the progress. */
record SyncWait(Api api, PrintWriter notes) {
  /** Returns the volume's final state. */
  Volume until(Volume volume) throws Failure, InterruptedException {
    Volume now = volume;
    try (ProgressLine progress = new ProgressLine(notes)) {
      while (!isInSync(now)) {
        progress.show(ResyncProgress.line(now));
        api.awaitNextPoll(now.message());
        now = api.call(Operations.getVolume(volume.id()));
        progress.show(ResyncProgress.line(now));
      }
    }
    return now;
  }

  private static boolean isInSync(Volume volume) {
    ReplicaCounts replicas = ReplicaCounts.of(volume);
    return volume
            .state()
            .is(
                VolumeState.HEALTHY,
                VolumeState.INCOMPLETE,
                VolumeState.OUT_OF_SPACE,
                VolumeState.CORRUPT_BLOCKS)
        || (volume.state().is(VolumeState.DATA_LOST, VolumeState.REPLICAS_DIFFER)
            && replicas.inSync() >= replicas.desired());
  }
}
