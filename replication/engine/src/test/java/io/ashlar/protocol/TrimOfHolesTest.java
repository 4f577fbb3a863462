package io.ashlar.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.block.BlockRequest.Status;
import io.ashlar.model.ChangedExtents;
import io.ashlar.model.ReplicaState;
import io.ashlar.wire.Message.Write;
import io.ashlar.wire.Message.WriteRange;
import io.ashlar.wire.Sweep;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A pass of fstrim reaches the replicas only where they may have data. */
final class TrimOfHolesTest {
  private static final int GROUP_BLOCKS = 1 << 15;
  private static final int GROUPS = 16;

  private final ScriptedCluster cluster =
      new ScriptedCluster(GROUPS * GROUP_BLOCKS, ReplicaState.IN_SYNC);
  private final ScriptedMember member = cluster.member(1);

  private void trim(int fromGroup, int endGroup) {
    for (int group = fromGroup; group < endGroup; group++) {
      var _ = cluster.trim(group * GROUP_BLOCKS, GROUP_BLOCKS);
    }
  }

  /** Reports data in the last extent of group 5, and nothing about the last two groups. */
  private void listHoles() {
    long extent = 6 * GROUP_BLOCKS / 64 - 1;
    ChangedExtents page =
        new ChangedExtents(
            List.of(new ChangedExtents.Range(extent, extent + 1, 1, true)),
            (GROUPS - 2) * GROUP_BLOCKS / 64);
    member.answerKeptBack(request ->
        request instanceof Sweep.ListChanges
            ? new Sweep.Changes(request.request(), 1, page, new Sweep.Sizes(1, 1, 1, 0))
            : member.answerTo(request));
  }

  private List<Long> trimmedGroups() {
    return member.heard(WriteRange.class).stream()
        .map(range -> range.firstBlock() / GROUP_BLOCKS)
        .toList();
  }

  private void beginPass() {
    cluster.open();
    member.keepBack(Sweep.ListChanges.class);
    trim(0, 2);
  }

  @Test
  void onlyGroupsThatMayHaveDataAreTrimmed() {
    beginPass();
    listHoles();
    assertThat(cluster.trim(2 * GROUP_BLOCKS, GROUP_BLOCKS)).isCompletedWithValue(Status.OK);
    trim(3, GROUPS);
    assertThat(trimmedGroups()).containsExactly(0L, 1L, 5L, 14L, 15L);
  }

  @Test
  void aWriteAfterTheRequestIsTrimmed() {
    beginPass();
    assertThat(cluster.write(3 * GROUP_BLOCKS)).isCompletedWithValue(Status.OK);
    listHoles();
    assertThat(cluster.write(5 * GROUP_BLOCKS - 1)).isCompletedWithValue(Status.OK);
    trim(2, 5);
    assertThat(trimmedGroups()).containsExactly(0L, 1L, 3L, 4L);
  }

  @Test
  void aWriteThatWasInFlightIsTrimmed() {
    cluster.open();
    member.keepBack(message -> message instanceof Write || message instanceof Sweep.ListChanges);
    trim(0, 1);
    var _ = cluster.write(3 * GROUP_BLOCKS);
    trim(1, 2);
    listHoles();
    trim(2, 5);
    assertThat(trimmedGroups()).containsExactly(0L, 1L, 3L);
  }

  @Test
  void anOldListingIsNotUsed() {
    beginPass();
    listHoles();
    cluster.pass(2000);
    trim(2, 3);
    assertThat(trimmedGroups()).containsExactly(0L, 1L, 2L);
  }
}
