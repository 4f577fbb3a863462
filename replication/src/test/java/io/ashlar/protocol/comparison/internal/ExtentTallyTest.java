package io.ashlar.protocol.comparison.internal;

import static io.ashlar.model.Blocks.EXTENT_BLOCKS;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.model.Version;
import io.ashlar.model.internal.ComparisonProgress;
import io.ashlar.model.internal.ExtentLayers;
import io.ashlar.wire.internal.Sweep;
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

  @Test
  void aWriteToAnotherBlockHidesNoDifference() {
    assertThat(tally(0b01).differingBlocks()).isEqualTo(1);
  }
}
