package io.ashlar.sanity.faults;

import static io.ashlar.sanity.checks.ProductFeature.STORE;
import static io.ashlar.sanity.checks.ProductFeature.UPGRADES;
import static io.ashlar.sanity.fixture.Checkout.TOP;
import static io.ashlar.sanity.fixture.Checkout.shell;
import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.sanity.checks.Check;
import io.ashlar.sanity.compat.Release;
import io.ashlar.sanity.faults.StampedVolume.Kind;
import io.ashlar.sanity.fixture.Nodes;
import io.ashlar.sanity.fixture.Scenario;
import io.ashlar.sanity.fixture.TestCluster;
import io.ashlar.sanity.fixture.Waits;
import io.ashlar.sanity.soak.FaultTimeline;
import io.ashlar.sanity.soak.RetryingApi;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Release 0.8.0 would ignore a checkpoint's buffered map updates, and return older blocks. */
@Scenario
@Check(
    name = "buffered-downgrade",
    covers = {STORE, UPGRADES})
final class BufferedDiskDowngradeTest {
  private static final String NODE = "node1";
  private static final Release OLD = Release.V0_8_0;

  // From docs/internals/on-disk-format.md.
  private static final int[] SUPERBLOCKS = {0, 64 << 10};
  private static final int VERSION_AT = 8;
  private static final int RUN_BYTES_AT = 524;

  @Nodes(value = 1, options = "--node-flag --map-cache=8M")
  TestCluster cluster;

  @Test
  void theReleaseRefusesADiskWithRunsAndLeavesItIntact() throws Exception {
    Path release = OLD.tree();
    StampedVolume volume = powerOffWithRuns();
    String checksum = shell("cksum <%s", disk());
    cluster.upgrade(NODE, release);

    assertRefused("supports only up to level " + OLD.featureLevel());
    // The disk must protect itself too, because the state directory can be lost or outdated.
    Files.writeString(
        cluster.folder(NODE).resolve("state/feature-level"), OLD.featureLevel() + "\n");
    assertRefused("the disk has format version 6, but this release reads version 5");
    assertThat(shell("cksum <%s", disk())).as("the disk's checksum").isEqualTo(checksum);

    cluster.upgrade(NODE, TOP);
    cluster.act("start", NODE);
    volume.detach();
    volume.attach();
    volume.verify("the volume after the refusal");
  }

  private StampedVolume powerOffWithRuns() throws Exception {
    SplittableRandom random = new SplittableRandom(1);
    RetryingApi api = new RetryingApi(cluster, FaultTimeline.none());
    StampedVolume volume = StampedVolume.create(api, NODE, "aged", new Kind(1536, "lz4", true));
    volume.fill(Integer.MAX_VALUE, random);
    Waits.within(Duration.ofMinutes(3))
        .alias("a checkpoint with runs")
        .until(() -> {
          volume.scatter(2000, random);
          return hasRuns();
        });
    cluster.act("poweroff", NODE);
    assertThat(hasRuns()).as("the last checkpoint has runs").isTrue();
    return volume;
  }

  private boolean hasRuns() throws IOException {
    try (InputStream in = Files.newInputStream(disk())) {
      ByteBuffer start = ByteBuffer.wrap(in.readNBytes(128 << 10)).order(LITTLE_ENDIAN);
      return IntStream.of(SUPERBLOCKS)
          .allMatch(
              at -> start.getInt(at + VERSION_AT) == 6 && start.getInt(at + RUN_BYTES_AT) > 0);
    }
  }

  private void assertRefused(String reason) throws Exception {
    cluster.act("start", NODE);
    Path log = cluster.folder(NODE).resolve("log");
    Waits.awaitValue(
        reason,
        () -> Files.readAllLines(log),
        lines -> lines.stream().anyMatch(it -> it.contains("cannot start") && it.contains(reason)));
    cluster.act("poweroff", NODE);
  }

  private Path disk() {
    return cluster.folder(NODE).resolve("disk");
  }
}
