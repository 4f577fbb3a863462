package io.ashlar.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.ashlar.model.MembershipRules;
import io.ashlar.model.Snapshot;
import io.ashlar.quarantine.CrashHistory;
import io.ashlar.quarantine.Culprit;
import io.ashlar.wire.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs that continue after an exception, as the daemon does. */
final class QuarantineTest {
  private static final class InjectedBug extends RuntimeException {}

  private LiveCluster cluster;

  static LongStream seeds() {
    return LongStream.rangeClosed(1, Long.getLong("ashlar.seeds", 6));
  }

  private void start(long seed) {
    cluster = new LiveCluster(new SimRng(seed), DiskProfile.NVME, LinkProfile.TEN_GIGABIT, 0);
  }

  /** It throws in a response: either at once, or in the completion of a disk request. */
  @ParameterizedTest
  @MethodSource("seeds")
  void aReplicaThatKeepsThrowingIsLeftOutAndRejoinsWithAllData(long seed) {
    start(seed);
    LiveVolume victim = cluster.volume(3);
    LiveVolume healthy = cluster.volume(3);
    LiveNode node = cluster.node(1);
    write(victim);
    Snapshot snapshot = victim.snapshot(3);
    LiveVolume clone = victim.linkedClone(snapshot);
    LiveVolume buggy = cluster.rng.oneIn(2) ? victim : clone;
    write(buggy);
    cluster.pass(5);

    CrashHistory crashes = CrashHistory.EMPTY;
    Culprit replica = Culprit.replica(buggy.id());
    node.beforeSending =
        (volume, message) -> {
          if (buggy.id().equals(volume)
              && message instanceof Message.Done
              && cluster.rng.oneIn(2)) {
            throw new InjectedBug();
          }
        };
    while (!crashes.isQuarantined(replica)) {
      Throwable failure = catchThrowable(() -> keepWriting(buggy));
      assertThat(failure).isInstanceOf(InjectedBug.class);
      assertThat(Culprit.of(failure)).contains(replica);
      crashes = crashes.after(replica, failure, cluster.events.now() / 1_000_000);
      restart(node, crashes);
    }

    List<Optional<String>> deletion = new ArrayList<>();
    node.host.delete(buggy.id(), 1, deletion::add);
    assertThat(deletion).containsExactly(Optional.of("the replica is quarantined"));
    cluster.pass(2);
    if (buggy == clone) {
      assertThat(node.host.retainForClones(victim.id(), List.of())).containsExactly(snapshot);
    }
    assertThat(node.host.isQuarantined(clone.id())).as("the clone, or its source").isTrue();
    assertThat(node.host.isQuarantined(healthy.id())).isFalse();
    long version = buggy.store(node).highestVersion();
    List.of(victim, clone, healthy).forEach(this::write);
    cluster.await("the healthy volume's resync", 120, () -> healthy.isInSync(node));
    assertThat(buggy.isInSync(node)).isFalse();
    assertThat(buggy.store(node).highestVersion()).isEqualTo(version);

    node.beforeSending = (_, _) -> {};
    restart(node, crashes.retried(0));
    cluster.pass(10);
    for (LiveVolume volume : List.of(victim, clone, healthy)) {
      write(volume);
      cluster.await("a resync", 300, () -> volume.isInSync(node));
      volume.verify();
    }
  }

  @Test
  void aCoordinatorThatThrowsOnItsRecordIsNamedAndItsDataStays() {
    start(1);
    LiveVolume victim = cluster.volume(2);
    write(victim);
    victim.detach();
    victim.change(old -> old.withRollback(7));

    Throwable failure = catchThrowable(() -> victim.attach(cluster.node(2)));
    assertThat(Culprit.of(failure)).contains(Culprit.coordinator(victim.id()));

    cluster.node(2).kill();
    cluster.node(2).start();
    victim.change(
        old -> MembershipRules.detached(old.withCoordinator(Optional.empty()).withRollback(0)));
    victim.attach(cluster.node(0));
    victim.verify();
  }

  private void restart(LiveNode node, CrashHistory crashes) {
    if (cluster.rng.oneIn(3)) {
      node.losePower();
    } else {
      node.kill();
    }
    node.quarantined = volume -> crashes.isQuarantined(Culprit.replica(volume));
    node.start();
  }

  private void keepWriting(LiveVolume volume) {
    for (int second = 0; second < 300; second++) {
      write(volume);
      cluster.pass(1);
    }
  }

  private void write(LiveVolume volume) {
    volume.awaitRequests(60);
    volume.write(cluster.rng.nextInt(4096), 1 + cluster.rng.nextInt(8));
    volume.awaitRequests(60);
  }
}
