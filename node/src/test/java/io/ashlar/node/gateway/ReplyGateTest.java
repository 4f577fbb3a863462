package io.ashlar.node.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.node.gateway.NfsReply.Kind;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ReplyGateTest {
  // Results as XDR words: the operation, its status, and its fields.
  private static final int[] SEQUENCE = {53, 0, 7, 7, 7, 7, 1, 0, 63, 63, 0};
  private static final int[] PUTFH = {22, 0};
  private static final int[] GETFH = {10, 0, 5, 34, 0};
  private static final int[] GETATTR = {9, 0, 2, 24, 0, 8, 34, 0};
  private static final int[] SETATTR = {34, 0, 1, 16};
  private static final int[] WRITE = {38, 0, 4096, 0, 34, 0};
  private static final int SIZE_BIT = 16;

  private final List<CompletableFuture<Void>> commits = new ArrayList<>();
  private final AtomicInteger restarts = new AtomicInteger();
  private final EmbeddedChannel channel =
      new EmbeddedChannel(
          new ReplyGate(
              () -> {
                commits.add(new CompletableFuture<>());
                return commits.getLast();
              },
              new CallTracker(new WritebackErrors(), restarts::incrementAndGet)));

  /** Sets the mode and these attributes. */
  private static int[] open(int attributes) {
    return new int[] {18, 0, 1, 7, 7, 7, 0, 0, 1, 0, 2, 4, 2, attributes, 2, 3, 2, 0};
  }

  private static int[] read(int words) {
    return Arrays.copyOf(new int[] {25, 0, 0, 4 * words}, 4 + words);
  }

  private static ByteBuf reply(int[]... results) {
    ByteBuf reply = Unpooled.copyInt(0, 1, 0, 0, 0, 0, 0, 0, 2 + results.length);
    Stream.concat(Stream.of(SEQUENCE, PUTFH), Stream.of(results))
        .flatMapToInt(Arrays::stream)
        .forEach(reply::writeInt);
    return reply;
  }

  /** In fragments of up to 1500 bytes. */
  private static ByteBuf record(ByteBuf reply) {
    ByteBuf record = Unpooled.buffer();
    for (ByteBuf rest = reply.slice(); rest.isReadable(); ) {
      ByteBuf fragment = rest.readSlice(Math.min(1500, rest.readableBytes()));
      record
          .writeInt(fragment.readableBytes() | (rest.isReadable() ? 0 : 1 << 31))
          .writeBytes(fragment);
    }
    return record;
  }

  private List<ByteBuf> relayed() {
    channel.runPendingTasks();
    ByteBuf stream = Unpooled.buffer();
    channel.inboundMessages().forEach(it -> stream.writeBytes(((ByteBuf) it).slice()));
    List<ByteBuf> replies = new ArrayList<>();
    for (int marker = -1; stream.isReadable(); ) {
      if (marker < 0) {
        replies.add(Unpooled.buffer());
      }
      marker = stream.readInt();
      replies.getLast().writeBytes(stream, marker & Integer.MAX_VALUE);
    }
    return replies;
  }

  @Test
  void onlyAttributeChangesAndUnknownResultsNeedACommit() {
    assertThat(
            Stream.of(
                    reply(WRITE, GETATTR),
                    reply(read(9)),
                    reply(open(0), GETFH, GETATTR),
                    reply(new int[] {34, 1, 0}),
                    Unpooled.copyInt(0, 1, 0, 0, 0, 0),
                    Unpooled.copyInt(0, 0, 2))
                .map(NfsReply::classify))
        .containsOnly(Kind.ORDINARY);
    assertThat(
            Stream.of(
                    reply(SETATTR, GETATTR),
                    reply(open(SIZE_BIT), GETFH),
                    reply(open(0), GETFH, WRITE, GETATTR, SETATTR),
                    reply(read(9), GETATTR),
                    reply(GETATTR, SETATTR).slice(0, 100))
                .map(NfsReply::classify))
        .containsOnly(Kind.SETS_ATTRIBUTES);
  }

  @Test
  void anAttributeChangeWaitsForItsCommitAndDelaysNothingElse() {
    channel.writeInbound(record(reply(SETATTR)), record(reply(WRITE)));
    assertThat(relayed()).containsExactly(reply(WRITE));
    commits.getFirst().complete(null);
    assertThat(relayed()).containsExactly(reply(WRITE), reply(SETATTR));
  }

  @Test
  void aChangeThatCannotBeCommittedIsNeverAcknowledged() {
    channel.writeInbound(record(reply(SETATTR)));
    commits.getFirst().completeExceptionally(new IOException());
    assertThat(relayed()).isEmpty();
    assertThat(channel.isOpen()).isFalse();
  }

  @Test
  void aFailedCommitOfAnUnknownFileRestartsTheServerButAFullFileSystemDoesNot() {
    channel.writeInbound(record(reply(new int[] {38, 28})));
    assertThat(restarts).hasValue(0);
    channel.writeInbound(record(reply(new int[] {5, 28})));
    assertThat(restarts).hasValue(1);
    assertThat(relayed()).hasSize(2);
  }

  @Test
  void evenCorruptRepliesPassIntactUnderAnyFragmentationAndCommitTiming() {
    SplittableRandom random = new SplittableRandom(1);
    List<ByteBuf> replies = new ArrayList<>();
    ByteBuf stream = Unpooled.buffer();
    for (int xid = 0; xid < 400; xid++) {
      ByteBuf reply =
          reply(GETFH, random.nextBoolean() ? SETATTR : GETATTR, read(random.nextInt(1000)));
      replies.add(reply.setInt(4 * random.nextInt(32), random.nextInt()).setInt(0, xid));
      stream.writeBytes(record(reply));
    }
    while (stream.isReadable()) {
      ByteBuf piece =
          stream.readSlice(
              Math.min(stream.readableBytes(), random.nextInt(1, 2 << random.nextInt(12))));
      channel.writeInbound(piece.copy());
      if (random.nextInt(10) == 0 || !stream.isReadable()) {
        commits.forEach(it -> it.complete(null));
      }
    }
    assertThat(relayed()).isNotEqualTo(replies).containsExactlyInAnyOrderElementsOf(replies);
  }

  @Test
  void aStoppedCommitterVouchesForNothing(@TempDir Path directory) {
    JournalCommitter journal = new JournalCommitter(directory);
    journal.commit().join();
    journal.stop();
    assertThat(journal.commit()).isCompletedExceptionally();
  }

  private static ByteBuf failed(int operation, int status) {
    return reply(new int[] {operation, status}).setInt(24, status);
  }

  @Test
  void aDirectoryDelegationIsUnsupportedRatherThanIllegal() {
    for (ByteBuf record = record(failed(10044, 10044)); record.isReadable(); ) {
      channel.writeInbound(record.readSlice(1).copy());
    }
    ByteBuf alone = Unpooled.copyInt(0, 1, 0, 0, 0, 0, 10044, 0, 1, 10044, 10044);
    ByteBuf data = reply(new int[] {25, 0, 0, 8, 10044, 10044});
    channel.writeInbound(record(alone), record(data), record(failed(15, 2)));
    assertThat(relayed()).containsExactly(failed(46, 10004), alone, data, failed(15, 2));
  }
}
