package io.ashlar.node.gateway;

import static io.netty.buffer.Unpooled.copyInt;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.control.v1.GatewayPlan;
import io.ashlar.control.v1.GatewayStatus;
import io.ashlar.control.v1.ShareClient;
import io.ashlar.control.v1.ShareView;
import io.ashlar.model.VolumeId;
import io.ashlar.node.mount.ShareLayout;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoopGroup;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The ganesha.nfsd on the PATH, through the gateway's connection, with hand-made NFS 4.1 calls. */
@Tag("kernel")
final class GaneshaKernelTest {
  private static final VolumeId VOLUME = new VolumeId("vol1");

  // Offsets in a reply.
  private static final int STATUS_AT = 24;
  private static final int FIRST_RESULT_AT = 44;

  @TempDir Path folder;
  private final EventLoopGroup loops = Sockets.newLoops(1);
  private final BlockingQueue<ByteBuf> replies = new LinkedBlockingQueue<>();
  private Export server;
  private GatewayPlan plan;
  private Channel channel;
  private int xid;

  @BeforeEach
  void start() throws Exception {
    Path mount = folder.resolve("mount");
    Files.createDirectories(ShareLayout.export(mount));
    ShareClient client = ShareClient.newBuilder().setNode("a").build();
    ShareView share =
        ShareView.newBuilder().setSquash("none").setFsType("ext4").addClients(client).build();
    GatewayFiles files = new GatewayFiles(folder);
    Files.createDirectories(files.config(VOLUME).getParent());
    server = new Export(VOLUME, files);
    plan = GatewayPlan.newBuilder().setShare(share).setMountPoint(mount.toString()).build();
    while (!server.apply(plan).getServing()) {
      assertThat(server.apply(plan).getProblem()).isEmpty();
      Thread.sleep(100);
    }
    channel = server.connect(loops.next(), new Hello(VOLUME.value(), 0, "a")).get();
    channel
        .pipeline()
        .addLast(
            new ByteToMessageDecoder() {
              @Override
              protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
                int length =
                    in.readableBytes() < 4
                        ? Integer.MAX_VALUE
                        : in.getInt(in.readerIndex()) & Integer.MAX_VALUE;
                if (in.readableBytes() - 4 >= length) {
                  replies.add(Unpooled.buffer().writeBytes(in.skipBytes(4), length));
                }
              }
            });
    channel.config().setAutoRead(true);
  }

  @AfterEach
  void stop() throws InterruptedException {
    awaitStop();
    var _ = loops.shutdownGracefully(0, 1, TimeUnit.SECONDS);
  }

  private GatewayStatus.Builder unexport() {
    return server.apply(plan.toBuilder().clearMountPoint().build());
  }

  private void awaitStop() throws InterruptedException {
    while (unexport().getRunning()) {
      Thread.sleep(100);
    }
  }

  /** A COMPOUND of root, with AUTH_SYS. */
  private ByteBuf call(int operations, ByteBuf... arguments) throws InterruptedException {
    ByteBuf call = copyInt(++xid, 0, 2, 100003, 4, 1, 1, 20, 0, 0, 0, 0, 0, 0, 0, 0, 1, operations);
    ByteBuf body = Unpooled.copiedBuffer(call, Unpooled.copiedBuffer(arguments));
    var _ =
        channel.writeAndFlush(Unpooled.copiedBuffer(copyInt(1 << 31 | body.readableBytes()), body));
    return Objects.requireNonNull(replies.poll(1, TimeUnit.MINUTES), "no reply");
  }

  /** EXCHANGE_ID and CREATE_SESSION. */
  private ByteBuf createSession() throws InterruptedException {
    ByteBuf clientAndSequence =
        call(1, copyInt(42, 7, 7, 4, 7, 0, 0, 0)).slice(FIRST_RESULT_AT, 12);
    ByteBuf limits = copyInt(0, 1 << 16, 1 << 16, 4096, 16, 4, 0);
    return call(
            1, copyInt(43), clientAndSequence, copyInt(0), limits, limits, copyInt(1 << 30, 1, 0))
        .slice(FIRST_RESULT_AT, 16);
  }

  private static ByteBuf sequence(ByteBuf session, int number) {
    return Unpooled.copiedBuffer(copyInt(53), session, copyInt(number, 0, 0, 0));
  }

  private static ByteBuf ping(int xid) {
    return copyInt(1 << 31 | 40, xid, 0, 2, 100003, 4, 0, 0, 0, 0, 0);
  }

  @Test
  void aPlannedStopAnswersTheCallInFlightAndExecutesNoOther() throws InterruptedException {
    ByteBuf inFlight = ping(1);
    channel.writeAndFlush(inFlight.readBytes(20)).sync();
    assertThat(unexport().getServing()).isFalse();
    channel.writeAndFlush(Unpooled.copiedBuffer(inFlight, ping(2))).sync();
    awaitStop();
    assertThat(replies).extracting(reply -> reply.getInt(0)).containsExactly(1);
    assertThat(channel.isActive()).isFalse();
  }

  @Test
  void aDirectoryDelegationIsRefusedInAWayThatLinuxTolerates() throws InterruptedException {
    ByteBuf session = createSession();
    ByteBuf name = Unpooled.copiedBuffer(VOLUME.value(), StandardCharsets.US_ASCII);
    // PUTROOTFH, LOOKUP, GETFH
    ByteBuf found = call(4, sequence(session, 1), copyInt(24, 15, 4), name, copyInt(10));
    assertThat(found.getInt(STATUS_AT)).isZero();
    ByteBuf handle = found.skipBytes(FIRST_RESULT_AT + 36 + 3 * 8);

    // PUTFH, GET_DIR_DELEGATION, GETATTR
    ByteBuf refused =
        call(
            4,
            sequence(session, 2),
            copyInt(22),
            handle,
            copyInt(Arrays.copyOf(new int[] {46}, 11)),
            copyInt(9, 1, 8));

    int notSupported = 10004;
    assertThat(refused.getInt(STATUS_AT)).isEqualTo(notSupported);
    assertThat(refused.skipBytes(FIRST_RESULT_AT + 36 + 8)).isEqualTo(copyInt(46, notSupported));
  }
}
