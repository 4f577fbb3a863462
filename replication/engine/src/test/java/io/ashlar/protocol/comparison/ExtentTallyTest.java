package io.ashlar.protocol.comparison;

import static io.ashlar.model.Blocks.EXTENT_BLOCKS;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.model.ChangedExtents;
import io.ashlar.model.ComparisonProgress;
import io.ashlar.model.ComparisonProgress.Side;
import io.ashlar.model.ExtentLayers;
import io.ashlar.model.Version;
import io.ashlar.wire.Sweep;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The block-by-block comparison of one extent. */
final class ExtentTallyTest {
  private static final long OLD = Version.of(1, 1);
  private static final long NEW = Version.of(1, 2);

  private static Sweep.Described index(long... blockVersions) {
    long highest = Arrays.stream(blockVersions).max().orElseThrow();
    ExtentLayers.Layer volume =
        new ExtentLayers.Layer(
            0,
            (1L << blockVersions.length) - 1,
            Arrays.copyOf(blockVersions, EXTENT_BLOCKS),
            new int[EXTENT_BLOCKS]);
    return new Sweep.Described(1, highest, 0, new ExtentLayers(highest, List.of(volume)));
  }

  private static ComparisonProgress tally(long writtenMask) {
    return ExtentTally.of(
        List.of(1L, 2L), List.of(index(OLD, NEW), index(OLD, OLD)), List.of(), writtenMask);
  }

  @Test
  void aWriteThatReachedOnlyOneReplicaSoFarIsNoDifference() {
    assertThat(tally(0b10).differs()).isFalse();
  }

  /** The first replica has data in block 0, and the second a hole. */
  private static ComparisonProgress tallyOfHole(long extentWithData, long extentWithHole) {
    ExtentLayers.Layer empty =
        new ExtentLayers.Layer(0, 0, new long[EXTENT_BLOCKS], new int[EXTENT_BLOCKS]);
    List<Sweep.Described> indexes =
        List.of(
            new Sweep.Described(
                1,
                extentWithData,
                0,
                new ExtentLayers(extentWithData, index(OLD).layers().layers())),
            new Sweep.Described(
                1, extentWithHole, 0, new ExtentLayers(extentWithHole, List.of(empty))));
    return ExtentTally.of(List.of(1L, 2L), indexes, List.of(), 0).at(ChangedExtents.END);
  }

  @Test
  void aMissedDiscardCountsAgainstTheReplicaThatKeptTheData() {
    ComparisonProgress tally = tallyOfHole(OLD, NEW);
    assertThat(tally.sides()).extracting(Side::missingBlocks).containsExactly(1L, 0L);
    assertThat(tally.certainReplica()).as("no automatic repair").isEmpty();
  }

  @Test
  void aMissedWriteCountsAgainstTheReplicaWithTheHole() {
    assertThat(tallyOfHole(OLD, Version.NONE).sides())
        .extracting(Side::missingBlocks)
        .containsExactly(0L, 1L);
  }

  @Test
  void aCloneCannotTellWhetherItsSourceMissedAWriteOrADiscard() {
    assertThat(tallyOfHole(Version.NONE, Version.NONE).sides())
        .extracting(Side::missingBlocks)
        .containsExactly(1L, 1L);
  }

  @Test
  void aLaterWriteToBothLeavesItOpenWhichOneMissedAChange() {
    assertThat(tallyOfHole(NEW, NEW).sides())
        .extracting(Side::missingBlocks)
        .containsExactly(1L, 1L);
  }

  @Test
  void aWriteToAnotherBlockHidesNoDifference() {
    assertThat(tally(0b01).differingBlocks()).isEqualTo(1);
  }
}
