package io.ashlar.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.block.BlockRequest.Status;
import io.ashlar.model.ReplicaState;
import io.ashlar.model.Version;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A coordinator at the end of its sequences and epochs. */
final class EpochBoundsTest {
  private static ScriptedCluster at(int epoch) {
    ScriptedCluster cluster = new ScriptedCluster(ReplicaState.IN_SYNC);
    cluster.change(it -> it.withEpoch(epoch));
    return cluster;
  }

  @Test
  @Tag("slow")
  void usedUpSequencesCostOneEpoch() {
    ScriptedCluster cluster = at(Version.RESERVE_EPOCH);
    cluster.open();
    cluster.pass(100);
    int first = cluster.membership().epoch();
    cluster.member(1).grantedBlocks = Long.MAX_VALUE;
    for (long blocks = 0; blocks <= Version.sequenceMax(first) + 256; blocks += 256) {
      CompletableFuture<Status> written = cluster.write(0, 256);
      cluster.besideGoesOn();
      cluster.passUntil(_ -> written.isDone());
      assertThat(written).isCompletedWithValue(Status.OK);
    }
    assertThat(cluster.membership().epoch()).isEqualTo(first + 1);
  }

  @Test
  void aRecordBeyondTheLastEpochEndsOnlyItsCoordinator() {
    ScriptedCluster cluster = at(1);
    cluster.open();
    cluster.pass(100);
    cluster.mayEnd = true;
    cluster.change(it -> it.withEpoch(Version.EPOCH_MAX));
    cluster.machine().recordMayHaveChanged(cluster.now());
    cluster.pass(100);
    assertThat(cluster.machine().state()).isEqualTo(CoordinatorState.CLOSED);
  }
}
