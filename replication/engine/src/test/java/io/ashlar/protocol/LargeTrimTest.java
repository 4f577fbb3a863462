package io.ashlar.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.block.BlockRequest.Status;
import io.ashlar.model.ReplicaState;
import io.ashlar.model.Snapshot;
import io.ashlar.wire.Message.WriteRange;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Replicas apply requests in order, so a write waits for all trimming that was sent before it. */
final class LargeTrimTest {
  private static final int GIB_BLOCKS = 1 << 18;
  private static final int BLOCKS = 64 * GIB_BLOCKS;

  private final ScriptedCluster cluster = new ScriptedCluster(BLOCKS, ReplicaState.IN_SYNC);
  private final ScriptedMember member = cluster.member(1);

  private void openWithSnapshot() {
    cluster.change(before -> before.withSnapshot(new Snapshot(7, 1)));
    cluster.open();
    member.keepBack(WriteRange.class);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 512})
  void aWriteWaitsForLittleOfATrim(int requests) {
    openWithSnapshot();
    int each = BLOCKS / 2 / requests;
    List<CompletableFuture<Status>> trims =
        IntStream.range(0, requests).mapToObj(i -> cluster.trim(5 + i * each, each)).toList();

    assertThat(cluster.write(0)).isCompletedWithValue(Status.OK);
    assertThat(member.heard(WriteRange.class).stream().mapToLong(WriteRange::blocks).sum())
        .isBetween(1L, GIB_BLOCKS / 2L);
    assertThat(trims).noneMatch(CompletableFuture::isDone);

    member.keepBack(message -> false);
    member.answerKeptBack();
    cluster.pass(0);
    trims.forEach(trim -> assertThat(trim).isCompletedWithValue(Status.OK));
    BitSet trimmed = new BitSet();
    member
        .heard(WriteRange.class)
        .forEach(range ->
            trimmed.flip((int) range.firstBlock(), (int) (range.firstBlock() + range.blocks())));
    trimmed.flip(5, 5 + BLOCKS / 2);
    assertThat(trimmed.cardinality()).as("blocks missed, repeated or outside the range").isZero();
  }

  @Test
  void withoutSnapshotsATrimIsOneMessage() {
    cluster.open();
    assertThat(cluster.trim(0, BLOCKS)).isCompletedWithValue(Status.OK);
    assertThat(member.heard(WriteRange.class)).hasSize(1);
  }

  @Test
  void theRestOfATrimEndsWithItsSession() {
    openWithSnapshot();
    CompletableFuture<Status> trim = cluster.trim(0, BLOCKS);
    cluster.replaceSession();
    member.answerKeptBack();
    assertThat(cluster.write(BLOCKS - 1)).isCompletedWithValue(Status.OK);
    assertThat(trim).isCompletedWithValue(Status.SHUT_DOWN);
    assertThat(member.heard(WriteRange.class)).hasSize(1);
  }

  @Test
  void theRestOfATrimEndsWithTheCoordinator() {
    openWithSnapshot();
    CompletableFuture<Status> trim = cluster.trim(0, BLOCKS);
    cluster.abandon();
    assertThat(trim).isCompletedWithValue(Status.SHUT_DOWN);
  }
}
