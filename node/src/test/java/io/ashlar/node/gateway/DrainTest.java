package io.ashlar.node.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class DrainTest {
  private static final int SETATTR = 34;

  private final CompletableFuture<Void> journal = new CompletableFuture<>();
  private final CallTracker calls = new CallTracker(new WritebackErrors(), () -> {});
  private final ReplyGate gate = new ReplyGate(() -> journal, calls);
  private final EmbeddedChannel server = new EmbeddedChannel(calls, gate);

  private static ByteBuf call(int xid) {
    return NfsMessages.write(xid, 1, xid, false, 2000);
  }

  private ByteBuf forwarded() {
    ByteBuf all = Unpooled.buffer();
    server.outboundMessages().forEach(it -> all.writeBytes(((ByteBuf) it).slice()));
    return all;
  }

  @Test
  void aCallThatHasBegunIsCompletedAndLaterOnesAreLeftToTheNextServer() {
    ByteBuf stream = Unpooled.copiedBuffer(call(1), call(2), call(3));
    server.writeOutbound(stream.readBytes(call(1).readableBytes() + 2));
    assertThat(gate.quiesce()).isFalse();
    server.writeOutbound(stream, call(4));
    assertThat(forwarded()).isEqualTo(Unpooled.copiedBuffer(call(1), call(2)));

    server.writeInbound(NfsMessages.success(2, NfsReply.WRITE));
    assertThat(gate.quiesce()).isFalse();
    ByteBuf reply = NfsMessages.success(1, NfsReply.WRITE);
    server.writeInbound(reply.readBytes(reply.readableBytes() - 1));
    assertThat(gate.quiesce()).isFalse();
    server.writeInbound(reply);
    assertThat(gate.quiesce()).isTrue();
  }

  @Test
  void aReplyThatWaitsForTheJournalIsAwaited() {
    server.writeOutbound(call(1));
    server.writeInbound(NfsMessages.success(1, SETATTR));
    assertThat(gate.quiesce()).isFalse();
    journal.complete(null);
    server.runPendingTasks();
    assertThat(gate.quiesce()).isTrue();
  }

  @Test
  void theReplyToACallbackIsNotAwaited() {
    server.writeOutbound(NfsMessages.success(1, NfsReply.WRITE));
    assertThat(gate.quiesce()).isTrue();
  }

  @Test
  void aServerWithoutClientsStopsAtOnce() {
    assertThat(new Drain(0).isComplete(List.of(), 0)).isTrue();
  }
}
