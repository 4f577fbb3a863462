package io.ashlar.store.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.store.ReplicaStore;
import io.ashlar.store.ReplicaStore.Result;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A replica is deleted while writes to it, which were promised space, are on their way. */
final class DeletionInUseTest {
  private static final int BLOCKS_A_NODE = 64 * 256;

  /** The write waits for its part of the map, and finds the replica deleted. */
  @Test
  void writesThatWaitForTheMapFindTheirReplicaDeleted() {
    StoreFixture fixture = new StoreFixture(1, 60).format().open();
    ReplicaStore replica = fixture.create("v");
    for (int i = 0; i < 40; i++) {
      fixture.write(replica, (long) i * BLOCKS_A_NODE, 10 + i);
    }
    fixture.store.checkpoint();
    fixture.settle();
    List<Result> answers = new ArrayList<>();
    for (int i = 0; i < 40; i++) {
      assertThat(replica.reserve(1)).isTrue();
      replica.applyIfNewer(
          fixture.data(replica, (long) i * BLOCKS_A_NODE, 100 + i), true, answers::add);
    }
    fixture.store.delete(replica.meta().volume(), answers::add);
    fixture.settle();
    assertThat(answers).hasSize(41);
    assertThat(fixture.store.space().reservedBytes()).isZero();
    fixture.reopen();
  }
}
