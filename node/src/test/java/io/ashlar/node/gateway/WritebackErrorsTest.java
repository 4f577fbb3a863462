package io.ashlar.node.gateway;

import static io.ashlar.node.gateway.NfsReply.COMMIT;
import static io.ashlar.node.gateway.NfsReply.WRITE;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A client takes its writes as durable if its COMMIT returns the verifier that they did. */
final class WritebackErrorsTest {
  private static final int FILE = 7;
  private static final int OTHER_FILE = 8;

  private final WritebackErrors errors = new WritebackErrors();
  private final AtomicInteger restarts = new AtomicInteger();
  private final SplittableRandom random = new SplittableRandom(1);
  private final Connection one = new Connection();
  private final Connection other = new Connection();

  private final class Connection {
    final CallTracker calls = new CallTracker(errors, restarts::incrementAndGet);
    final EmbeddedChannel channel =
        new EmbeddedChannel(
            calls, new ReplyGate(() -> CompletableFuture.completedFuture(null), calls));
    int xid;

    /** In random pieces. */
    void send(ByteBuf record) {
      while (record.isReadable()) {
        int bytes = Math.min(record.readableBytes(), random.nextInt(1, 2 << random.nextInt(11)));
        channel.writeOutbound(record.readSlice(bytes).copy());
      }
    }

    void beginWrite(int file, boolean stable) {
      send(NfsMessages.write(++xid, file, 0, stable, 4096));
    }

    void beginCommit(int file) {
      send(NfsMessages.commit(++xid, file));
    }

    OptionalLong succeed(int operation) {
      channel.writeInbound(NfsMessages.success(xid, operation));
      return verifier();
    }

    void fail(int operation) {
      var _ = channel.writeInbound(NfsMessages.failure(xid, operation));
    }

    /** Of the last reply that the client has received since the previous call. */
    OptionalLong verifier() {
      channel.runPendingTasks();
      ByteBuf received = Unpooled.buffer();
      for (ByteBuf piece = channel.readInbound(); piece != null; piece = channel.readInbound()) {
        received.writeBytes(piece);
      }
      return received.isReadable()
          ? OptionalLong.of(received.getLong(received.writerIndex() - Long.BYTES))
          : OptionalLong.empty();
    }

    long write(int file) {
      beginWrite(file, false);
      return succeed(WRITE).orElseThrow();
    }

    long commit(int file) {
      beginCommit(file);
      return succeed(COMMIT).orElseThrow();
    }

    void beginSync(int operation) {
      if (operation == COMMIT) {
        beginCommit(FILE);
      } else {
        beginWrite(FILE, true);
      }
    }
  }

  @Test
  void withoutAFailureTheServersVerifierPassesUnchanged() {
    other.beginWrite(FILE, false);
    other.fail(WRITE); // a full file system: no fsync was called
    assertThat(one.write(FILE)).isEqualTo(NfsMessages.VERIFIER).isEqualTo(one.commit(FILE));
  }

  @ParameterizedTest
  @ValueSource(ints = {COMMIT, WRITE})
  void anotherClientsFailedSyncMakesTheFilesWritersResend(int operation) {
    long written = one.write(FILE);
    long unrelated = one.write(OTHER_FILE);
    other.beginSync(operation);
    other.fail(operation);

    assertThat(one.commit(FILE)).isNotEqualTo(written);
    assertThat(one.write(FILE)).isEqualTo(one.commit(FILE));
    assertThat(one.commit(OTHER_FILE)).isEqualTo(unrelated);
    assertThat(restarts).hasValue(0);
  }

  @ParameterizedTest
  @ValueSource(ints = {COMMIT, WRITE})
  void aCommitWaitsForAConcurrentSyncOfItsFile(int operation) {
    long written = one.write(FILE);
    other.beginSync(operation);
    one.beginCommit(FILE);
    assertThat(one.succeed(COMMIT)).isEmpty();
    assertThat(one.write(OTHER_FILE)).isEqualTo(one.commit(OTHER_FILE));

    other.fail(operation);
    assertThat(one.verifier().orElseThrow()).isNotEqualTo(written);
  }

  @Test
  void concurrentCommitsThatSucceedKeepTheVerifier() {
    long written = one.write(FILE);
    other.beginCommit(FILE);
    one.beginCommit(FILE);
    assertThat(one.succeed(COMMIT)).isEmpty();

    assertThat(other.succeed(COMMIT)).hasValue(written);
    assertThat(one.verifier()).hasValue(written);
  }

  @Test
  void aWriteInFlightDuringTheFailureIsResent() {
    one.beginWrite(FILE, false);
    other.beginCommit(FILE);
    other.fail(COMMIT);
    assertThat(one.succeed(WRITE).orElseThrow()).isNotEqualTo(one.commit(FILE));
  }

  @Test
  void aWriteThatMayBeAnsweredFromTheReplyCacheIsResent() {
    other.beginCommit(FILE);
    other.fail(COMMIT);
    Connection reconnected = new Connection();

    assertThat(reconnected.write(FILE)).isNotEqualTo(reconnected.commit(FILE));
    assertThat(reconnected.write(FILE)).isEqualTo(reconnected.commit(FILE));
  }

  @Test
  void aSyncWhoseResponseIsLostCountsAsFailed() {
    long written = one.write(FILE);
    other.beginCommit(FILE);
    other.channel.unsafe().close(other.channel.voidPromise());
    other.channel.runPendingTasks();
    assertThat(one.commit(FILE)).isNotEqualTo(written);
  }

  @Test
  void aCallThatItsClientDidNotFinishHoldsNoCommit() {
    long written = one.write(FILE);
    other.send(NfsMessages.write(1, FILE, 0, true, 8192).slice(0, 4096));
    var _ = other.channel.pipeline().close();

    assertThat(other.channel.isOpen()).isFalse();
    assertThat(one.commit(FILE)).isEqualTo(written);
  }

  @Test
  void aSyncThatNeverEndsRestartsTheServer() {
    other.beginCommit(FILE);
    one.beginCommit(FILE);
    assertThat(one.succeed(COMMIT)).isEmpty();

    one.channel.advanceTimeBy(CallTracker.SYNC_WAIT_MAX.toNanos(), TimeUnit.NANOSECONDS);
    assertThat(one.verifier()).isEmpty();
    assertThat(restarts).hasValue(1);
  }

  @Test
  void corruptCallsPassUnchanged() {
    for (int round = 0; round < 2000; round++) {
      ByteBuf call = NfsMessages.write(round, FILE, 0, random.nextBoolean(), 64);
      call.setInt(4 + 4 * random.nextInt(42), random.nextInt() >> random.nextInt(32));
      ByteBuf expected = call.copy();
      one.channel.writeOutbound(call);
      assertThat(one.channel.<ByteBuf>readOutbound()).isEqualTo(expected);
    }
  }
}
