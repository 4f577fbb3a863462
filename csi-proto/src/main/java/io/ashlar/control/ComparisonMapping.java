package io.ashlar.control;

import io.ashlar.control.v1.ComparedReplica;
import io.ashlar.control.v1.ComparisonCheckpoint;
import io.ashlar.model.ComparisonProgress;
import io.ashlar.model.ComparisonProgress.Side;

/** Converts a comparison's progress to and from the control protocol. */
public final class ComparisonMapping {
  private ComparisonMapping() {}

  public static ComparisonCheckpoint message(ComparisonProgress progress) {
    ComparisonCheckpoint.Builder message =
        ComparisonCheckpoint.newBuilder()
            .setId(progress.id())
            .setCursor(progress.cursor())
            .setDifferingBlocks(progress.differingBlocks())
            .setVolumeBlocks(progress.volumeBlocks())
            .setUnreadableExtents(progress.unreadableExtents());
    for (Side side : progress.sides()) {
      message.addSides(
          ComparedReplica.newBuilder()
              .setReplica(side.replica())
              .setMissingBlocks(side.missingBlocks())
              .setConflicting(side.conflicting()));
    }
    return message.build();
  }

  public static ComparisonProgress progress(ComparisonCheckpoint message) {
    return new ComparisonProgress(
        message.getId(),
        message.getCursor(),
        message.getSidesList().stream()
            .map(it -> new Side(it.getReplica(), it.getMissingBlocks(), it.getConflicting()))
            .toList(),
        message.getDifferingBlocks(),
        message.getVolumeBlocks(),
        message.getUnreadableExtents());
  }
}
