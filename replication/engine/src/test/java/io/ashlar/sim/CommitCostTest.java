package io.ashlar.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.model.WriteThrough;
import io.ashlar.wire.Message;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** The round trips, messages and disk requests of commits, in virtual time. */
final class CommitCostTest {
  private static final long ROUND_TRIP_NANOS = 40_000_000;
  private static final int COMMITS = 200;
  private static final long PAUSE_NANOS = 200_000;

  private LiveCluster cluster;
  private LiveVolume volume;
  private long nextBlock;

  private void start(DiskProfile disk, LinkProfile link, WriteThrough mode) {
    cluster = new LiveCluster(new SimRng(1), disk, link, 0);
    volume = cluster.volume(3);
    volume.writeThrough = mode;
    volume.change(same -> same);
    cluster.pass(1);
  }

  /**
   * Runs the steps in turn: w is a write, u one with FUA, f a flush, and p a pause. Returns their
   * time.
   */
  private long run(String steps, int times) {
    long begun = cluster.events.now();
    for (char step : steps.repeat(times).toCharArray()) {
      boolean[] done = {false};
      if (step == 'f') {
        volume.flush(() -> done[0] = true);
      } else if (step == 'p') {
        cluster.events.after(PAUSE_NANOS, () -> done[0] = true);
      } else {
        volume.write(nextBlock++ % 1024, 1, step == 'u', () -> done[0] = true);
      }
      while (!done[0]) {
        assertThat(cluster.events.step()).isTrue();
      }
    }
    return cluster.events.now() - begun;
  }

  /** One for each round trip, at random times. */
  private void writeInBackground() {
    cluster.events.after(
        cluster.rng.between(0, 2 * ROUND_TRIP_NANOS),
        () -> {
          volume.write(1024 + cluster.rng.nextInt(1024), 1);
          writeInBackground();
        });
  }

  /** The patterns of a raw device, XFS and ext4, each with FUA and on a loop device. */
  @ParameterizedTest
  @CsvSource({"wf, 1.1", "wfu, 2.2", "wfwf, 2.2", "wwfu, 3.3", "wwfwf, 3.3"})
  void besideOtherWritesOnlyTheCommitsOwnWritesTakeRoundTrips(String commit, double roundTrips) {
    start(DiskProfile.NVME, LinkProfile.ACROSS_REGIONS, WriteThrough.AUTO);
    writeInBackground();
    var _ = run(commit, 20);
    assertThat((double) run(commit, COMMITS) / COMMITS / ROUND_TRIP_NANOS).isLessThan(roundTrips);
  }

  @ParameterizedTest
  @CsvSource({
    "u, NVME, AUTO, 0", "u, HDD, AUTO, 0",
    "wf, NVME, ALWAYS, 0", "wf, CLOUD, ALWAYS, 0",
    "wf, NVME, AUTO, 1", "wf, CLOUD, AUTO, 1"
  })
  void aCommitIsOneWriteAndOneDiskRequest(
      String commit, DiskProfile disk, WriteThrough mode, int syncs) {
    start(disk, LinkProfile.TEN_GIGABIT, mode);
    var _ = run(commit, 20);
    List<Message> requests = new ArrayList<>();
    cluster.node(0).beforeSending = (_, message) -> requests.add(message);
    SimDisk peer = cluster.node(1).disk;
    long before = peer.requests();
    var _ = run(commit, COMMITS);
    assertThat(requests).filteredOn(Message.Sync.class::isInstance).hasSize(2 * COMMITS * syncs);
    assertThat(requests)
        .filteredOn(Message.Write.class::isInstance)
        .as("to the two peers")
        .hasSize(2 * COMMITS);
    assertThat(peer.requests() - before).isBetween((long) COMMITS, COMMITS * 105L / 100);
  }

  @Test
  void theDisksSyncWhileTheClientPreparesItsFlush() {
    start(DiskProfile.CLOUD, LinkProfile.TEN_GIGABIT, WriteThrough.AUTO);
    var _ = run("wf", 20);
    long withoutPauses = run("wf", COMMITS);
    assertThat(run("wpf", COMMITS) - withoutPauses).isLessThan(COMMITS * PAUSE_NANOS / 4);
  }

  @ParameterizedTest
  @EnumSource(DiskProfile.class)
  void writesThatAreRarelyFlushedStayAsFast(DiskProfile disk) {
    for (int writes : List.of(3, 8, 100)) {
      String load = "w".repeat(writes) + "f";
      long[] nanos = new long[2];
      for (WriteThrough mode : List.of(WriteThrough.AUTO, WriteThrough.NEVER)) {
        start(disk, LinkProfile.TEN_GIGABIT, mode);
        var _ = run("wf".repeat(10) + load.repeat(2), 1);
        nanos[mode == WriteThrough.AUTO ? 0 : 1] = run(load, 200 / writes);
      }
      assertThat((double) nanos[0] / nanos[1]).as("%s writes a flush", writes).isLessThan(1.05);
    }
  }

  @Test
  void theParameterOverridesTheMeasurement() {
    for (WriteThrough mode : List.of(WriteThrough.ALWAYS, WriteThrough.NEVER)) {
      start(DiskProfile.NVME, LinkProfile.ACROSS_ZONES, mode);
      List<Message.WriteMode> sent = new ArrayList<>();
      cluster.node(0).beforeSending =
          (_, message) -> {
            if (message instanceof Message.Write write) {
              sent.add(write.mode());
            }
          };
      var _ = run(mode == WriteThrough.ALWAYS ? "w" : "wf", COMMITS);
      assertThat(sent)
          .containsOnly(
              mode == WriteThrough.ALWAYS ? Message.WriteMode.DURABLE : Message.WriteMode.IF_NEWER);
    }
  }
}
