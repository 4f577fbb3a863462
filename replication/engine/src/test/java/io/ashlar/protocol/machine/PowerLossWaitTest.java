package io.ashlar.protocol.machine;

import static io.ashlar.model.ReplicaState.IN_SYNC;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.model.Membership;
import io.ashlar.model.NodeId;
import io.ashlar.model.Version;
import io.ashlar.protocol.PowerLossWait;
import io.ashlar.protocol.ScriptedCluster;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Members 1 and 2 lost power, and member 3 is missing. */
final class PowerLossWaitTest {
  private final ScriptedCluster cluster = new ScriptedCluster(IN_SYNC, IN_SYNC, IN_SYNC);

  PowerLossWaitTest() {
    cluster.member(1).clean = false;
    cluster.member(2).clean = false;
    cluster.member(3).disappear();
  }

  private void open(boolean inUse) {
    cluster.open(inUse);
    cluster.pass(3_000);
  }

  private Optional<PowerLossWait> stopWaiting() {
    Optional<PowerLossWait> ended = cluster.machine().stopWaiting(cluster.now());
    cluster.pass(200);
    return ended;
  }

  private Membership firstWithOneInSync() {
    return cluster.recorded().stream()
        .filter(it -> it.inSyncCount() == 1)
        .findFirst()
        .orElseThrow();
  }

  @Test
  void theWaitIsNamedAndEndsWhenItSays() {
    open(false);
    PowerLossWait wait = cluster.machine().powerLossWait().orElseThrow();
    assertThat(wait.missing()).containsExactly(new NodeId("n3"));
    assertThat(cluster.waitingFor()).contains("n3", "lost power");

    cluster.pass((wait.endsAt() - cluster.now()) / 1_000_000 - 100);
    assertThat(cluster.machine().powerLossWait()).contains(wait);
    assertThat(cluster.membership().inSyncCount()).isEqualTo(3);

    cluster.pass(300);
    assertThat(cluster.machine().powerLossWait()).isEmpty();
    assertThat(firstWithOneInSync().inSync()).doesNotContain(3L);
  }

  @Test
  void anOperatorEndsItAndTheNewestReplicaIsChosen() {
    cluster.member(2).highest = Version.of(1, 5);
    open(false);
    assertThat(stopWaiting()).isPresent();
    assertThat(firstWithOneInSync().inSync()).containsExactly(2L);
    assertThat(cluster.write(0)).isCompleted();
    assertThat(stopWaiting()).isEmpty();
  }

  @Test
  void endingItRevokesASurvivingDevice() {
    long generation = cluster.membership().generation();
    open(true);
    assertThat(stopWaiting().orElseThrow().inUse()).isTrue();
    assertThat(firstWithOneInSync().generation()).isEqualTo(generation + 1);
  }

  @Test
  void aReplicaThatKeptItsPowerEndsItAndIsChosen() {
    open(false);
    cluster.member(3).reappear();
    cluster.pass(1_000);
    assertThat(stopWaiting()).isEmpty();
    assertThat(firstWithOneInSync().inSync()).containsExactly(3L);
  }

  @Test
  void aRequestBeforeTheWaitIsNotRemembered() {
    cluster.open(false);
    assertThat(stopWaiting()).isEmpty();
    cluster.pass(3_000);
    assertThat(cluster.machine().powerLossWait()).isPresent();
  }

  @Test
  void itCannotBeEndedIfTheReachableReplicasLackFlushedWrites() {
    cluster.member(1).durable = Version.of(1, 10);
    cluster.member(2).durable = Version.of(1, 10);
    open(false);
    assertThat(stopWaiting()).isEmpty();
    assertThat(cluster.membership().inSyncCount()).isEqualTo(3);
  }
}
