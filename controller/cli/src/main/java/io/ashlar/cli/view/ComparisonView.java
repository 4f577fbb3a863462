package io.ashlar.cli.view;

import io.ashlar.cli.client.generated.ComparisonState;
import io.ashlar.cli.client.generated.DifferingReplica;
import io.ashlar.cli.client.generated.ReplicaComparison;
import io.ashlar.cli.client.generated.ReplicaDifference;
import io.ashlar.model.ByteSizes;
import java.util.ArrayList;
import java.util.List;

/** What is known of whether a volume's replicas are identical. */
public final class ComparisonView {
  private ComparisonView() {}

  public static List<String> lines(ReplicaComparison comparison) {
    List<String> lines = new ArrayList<>();
    comparison.difference().ifPresent(difference -> addDifference(difference, lines));
    boolean compared =
        comparison.difference().isPresent() || comparison.unreadableBytes().isPresent();
    lines.add(
        comparison
            .identicalAt()
            .map(at -> "last found identical at " + at)
            .orElse(compared ? "never found identical" : "not compared yet"));
    comparison
        .unreadableBytes()
        .ifPresent(
            bytes -> lines.add(ByteSizes.text(bytes) + " skipped: an index is corrupt there"));
    if (comparison.state().is(ComparisonState.RUNNING)) {
      lines.add("comparing: " + Sizes.ifKnown(comparison.doneBytes()) + " done");
    } else if (comparison.state().is(ComparisonState.REPAIRING)) {
      lines.add("a difference is being repaired");
    } else if (comparison.state().is(ComparisonState.PENDING)) {
      lines.add("a comparison is pending");
    }
    return lines;
  }

  private static void addDifference(ReplicaDifference difference, List<String> lines) {
    lines.add(
        "differing blocks: %s%d, of which %d only in snapshots"
            .formatted(
                difference.complete() ? "" : "at least ",
                difference.blocks(),
                difference.blocks() - difference.volumeBlocks()));
    for (DifferingReplica replica : difference.replicas()) {
      lines.add(
          "%s lacks the newest data in %d"
              .formatted(replica.node().orElse("a lost replica"), replica.missingBlocks()));
    }
  }
}
