package io.ashlar.protocol.replica;

import static io.ashlar.model.Blocks.EXTENT_BLOCKS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.ArgumentMatchers.anyLong;
import static org.mockito.ArgumentMatchers.eq;
import static org.mockito.Mockito.doAnswer;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.when;

import io.ashlar.block.BlockKind;
import io.ashlar.block.BlockRun;
import io.ashlar.env.Link;
import io.ashlar.model.ReplicaMeta;
import io.ashlar.model.View;
import io.ashlar.model.VolumeId;
import io.ashlar.protocol.ReplicaEffects;
import io.ashlar.protocol.Timing;
import io.ashlar.store.ReplicaStore;
import io.ashlar.store.ReplicaStore.Callback;
import io.ashlar.store.ReplicaStore.Result;
import io.ashlar.wire.Message;
import io.ashlar.wire.Message.ExtentData;
import io.ashlar.wire.Message.Outcome;
import io.ashlar.wire.Message.Pull;
import io.ashlar.wire.Message.PullExtent;
import io.ashlar.wire.Message.Source;
import io.ashlar.wire.Message.Welcome;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Pulls extents 0 and 1 into a scripted store. Only the first of two sources starts connected. */
final class ExtentPullerTest {
  private static final long ATTEMPT = 9;
  private static final long START = 4;

  private final Deque<Callback> replaced = new ArrayDeque<>();
  private final Deque<PullExtent> asked = new ArrayDeque<>();
  private final List<Outcome> outcomes = new ArrayList<>();
  private final ReplicaStore store = mock(ReplicaStore.class);
  private final List<Link.Handler<Message>> handlers = new ArrayList<>();
  private Link.Handler<Message> source;
  private final Link<Message> link = link();

  @SuppressWarnings("unchecked") // of messages, as all that is sent here
  private Link<Message> link() {
    Link<Message> mocked = mock(Link.class);
    doAnswer(call -> call.getArgument(0) instanceof PullExtent pull && asked.add(pull))
        .when(mocked)
        .send(any());
    return mocked;
  }

  @BeforeEach
  void start() {
    View view = new View(1, List.of(1L), 7, 0);

    when(store.meta()).thenReturn(ReplicaMeta.created(new VolumeId("v"), 2, 2, 1 << 20, view));
    doAnswer(call -> replaced.add(call.getArgument(2)))
        .when(store)
        .replace(any(), anyLong(), any());
    doAnswer(
            call -> {
              call.<Callback>getArgument(2).done(Result.OK);
              return null;
            })
        .when(store)
        .raiseExtents(any(), any(), any());
    ReplicaEffects effects = mock(ReplicaEffects.class);
    doAnswer(call -> handlers.add(call.getArgument(1))).when(effects).connect(any(), any());
    List<Source> sources = List.of(new Source(1, 1, "n1", START), new Source(3, 3, "n3", START));
    new ExtentPuller(
            new ReplicaStatus(1, 1, "host", store, new MetaWriter(store)),
            store,
            new BlockIo(store, new MetaWriter(store), Timing.DEFAULT),
            new Pull(1, 1, ATTEMPT, 100, new long[] {0, 1}, sources),
            effects,
            (outcome, detail) -> outcomes.add(outcome))
        .start();
    connect(0);
  }

  private void connect(int index) {
    source = handlers.get(index);
    source.opened(link);
    source.received(link, new Welcome(1, 1, START, true, true, 0, 50, 0));
  }

  /** Answers the oldest question that is open. */
  private long send() {
    return send(BlockKind.UNMAPPED);
  }

  private long send(BlockKind kind) {
    PullExtent pull = asked.remove();
    BlockKind[] kinds = new BlockKind[EXTENT_BLOCKS];
    Arrays.fill(kinds, kind);
    long[] versions = new long[EXTENT_BLOCKS];
    Arrays.fill(versions, kind == BlockKind.UNMAPPED ? 0 : 50);
    long first = pull.extent() * EXTENT_BLOCKS;
    BlockRun run = new BlockRun(first, kinds, versions, new int[EXTENT_BLOCKS], null);
    source.received(link, new ExtentData(pull.request(), ATTEMPT, START, 50, run));
    return pull.extent();
  }

  private void storeSays(Result result) {
    replaced.remove().done(result);
  }

  @Test
  void endsOnceAllIsInTheStore() {
    send();
    send();
    storeSays(Result.OK);
    assertThat(outcomes).isEmpty();
    storeSays(Result.OK);
    assertThat(outcomes).containsExactly(Outcome.OK);
  }

  /**
   * What is on its way into the store has more set aside for it than it will take, so that there is
   * room again once it is there. A copy never came back to a nearly full disk (seed 10150).
   */
  @Test
  void whatFindsNoRoomBesideOthersIsPulledAgain() {
    long refused = send();
    send();
    storeSays(Result.NO_SPACE);
    assertThat(outcomes).isEmpty();
    storeSays(Result.OK);
    assertThat(asked).hasSize(1);
    assertThat(send()).isEqualTo(refused);
    storeSays(Result.OK);
    assertThat(outcomes).containsExactly(Outcome.OK);
  }

  @Test
  void whatFindsNoRoomByItselfEndsIt() {
    send();
    storeSays(Result.NO_SPACE);
    assertThat(outcomes).containsExactly(Outcome.NO_SPACE);
  }

  @Test
  void keepsLiveWritesAndAdoptsTheExtentVersion() {
    send();
    storeSays(Result.OK);
    verify(store).replace(any(), eq(100L), any());
    verify(store).raiseExtents(eq(new long[] {0}), eq(new long[] {50}), any());
  }

  @Test
  void aCorruptExtentIsRequestedFromAnotherSource() {
    long corrupt = send(BlockKind.CORRUPT);
    send();
    storeSays(Result.OK);
    storeSays(Result.OK);
    assertThat(outcomes).isEmpty();

    connect(1);
    assertThat(send()).isEqualTo(corrupt);
    storeSays(Result.OK);
    assertThat(outcomes).containsExactly(Outcome.OK);
  }

  @Test
  void anExtentThatIsCorruptOnEverySourceIsStoredAsItIs() {
    send(BlockKind.CORRUPT);
    send();
    assertThat(replaced).hasSize(2);
    storeSays(Result.OK);
    storeSays(Result.OK);
    connect(1);
    send(BlockKind.CORRUPT);
    storeSays(Result.OK);
    assertThat(outcomes).containsExactly(Outcome.OK);
  }
}
