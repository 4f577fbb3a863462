package io.ashlar.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.anyInt;
import static org.mockito.Mockito.doAnswer;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import io.ashlar.env.Link;
import io.ashlar.model.CoordinatorRef;
import io.ashlar.model.NodeId;
import io.ashlar.store.ReplicaStore;
import io.ashlar.wire.Message;
import io.ashlar.wire.Message.Done;
import io.ashlar.wire.Message.Outcome;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** How much of a disk's room a session is promised. */
final class ReplicaSessionTest {
  private final List<Message> sent = new ArrayList<>();
  private int freeBlocks;

  private ReplicaSession session(int free) {
    freeBlocks = free;
    ReplicaStore store = mock(ReplicaStore.class);
    when(store.reserve(anyInt())).thenAnswer(call -> reserve(call.getArgument(0)));
    when(store.reserve(anyInt(), any())).thenAnswer(call -> reserve(call.getArgument(0)));
    doAnswer(call -> freeBlocks += call.<Integer>getArgument(0)).when(store).unreserve(anyInt());
    @SuppressWarnings("unchecked") // of messages, as all that is sent here
    Link<Message> link = mock(Link.class);
    doAnswer(call -> sent.add(call.getArgument(0))).when(link).send(any());
    return new ReplicaSession(
        link, store, new CoordinatorRef(new NodeId("n1"), 1, 2), new Allowance());
  }

  private boolean reserve(int blocks) {
    boolean fits = blocks <= freeBlocks;
    freeBlocks -= fits ? blocks : 0;
    return fits;
  }

  private long granted(ReplicaSession session) {
    session.done(1, Outcome.OK, 0);
    return ((Done) sent.getLast()).granted();
  }

  @Test
  void aLargeDiskIsPromisedUpToTheWindow() {
    ReplicaSession session = session(1_000_000);
    session.grant();
    assertThat(granted(session)).isEqualTo(ReplicaSession.CREDIT_WINDOW_BLOCKS);
    assertThat(freeBlocks).isEqualTo(1_000_000 - ReplicaSession.CREDIT_WINDOW_BLOCKS);
  }

  /** A session that says nothing would keep a resync out of it for ever. */
  @Test
  void ofASmallDiskTwoExtentsAreLeft() {
    ReplicaSession session = session(600);
    session.grant();
    assertThat(freeBlocks).isBetween(128, 128 + 15);
    assertThat(granted(session)).isEqualTo(600 - freeBlocks);
    session.grant();
    assertThat(freeBlocks).isBetween(128, 128 + 15);
  }

  @Test
  void whatWasPromisedComesBackWhenItEnds() {
    ReplicaSession session = session(600);
    session.grant();
    assertThat(session.spend(10)).isTrue();
    session.end();
    assertThat(freeBlocks).isEqualTo(590);
  }
}
