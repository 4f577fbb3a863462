package io.ashlar.controller.sim;

import io.ashlar.model.Blocks;
import io.ashlar.model.ChangedExtents;
import io.ashlar.model.ComparisonProgress;
import io.ashlar.model.ComparisonProgress.Side;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** A coordinator's comparison, whose progress ends with that coordinator. */
final class ModelComparison {
  /** Null until one is requested. */
  private ComparisonProgress progress;

  /**
   * @param replicas those that it can compare now, in the order of the sides; else empty
   */
  ComparisonProgress resume(World world, ComparisonProgress from, List<ModelReplica> replicas) {
    if (progress == null || progress.id() != from.id() || progress.cursor() < from.cursor()) {
      progress = from;
    }
    if (!replicas.isEmpty() && !progress.isFinished()) {
      long extents = Blocks.extentsIn(replicas.getFirst().sizeBytes);
      long end = progress.cursor() + Math.ceilDiv(extents, world.comparisonSteps);
      progress = progress.plus(tally(replicas, progress.cursor(), end));
      progress = progress.at(end >= extents ? ChangedExtents.END : end);
      world.activity++;
    }
    return progress;
  }

  private static ComparisonProgress tally(List<ModelReplica> replicas, long from, long end) {
    Set<Long> differing = new TreeSet<>();
    List<Side> sides = new ArrayList<>();
    for (ModelReplica replica : replicas) {
      List<Long> missing =
          replica.forgotten.stream()
              .filter(extent -> extent >= from && extent < end)
              .filter(extent -> replicas.stream().anyMatch(it -> !it.forgotten.contains(extent)))
              .toList();
      differing.addAll(missing);
      sides.add(
          new Side(
              replica.replica,
              missing.size(),
              !missing.isEmpty() && replica.writes != replica.writesWhenForgetting));
    }
    return new ComparisonProgress(0, 0, sides, differing.size(), differing.size(), 0);
  }
}
