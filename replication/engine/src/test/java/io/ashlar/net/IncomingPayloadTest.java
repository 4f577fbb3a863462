package io.ashlar.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.block.AlignedPool;
import io.ashlar.block.Payload;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What is read from a socket lies in the payload, whatever buffer the socket was given. */
final class IncomingPayloadTest {
  private static final int LENGTH = 100_000;

  private final AlignedPool pool = new AlignedPool(1 << 20);
  private final IncomingPayload incoming = new IncomingPayload();
  private final EmbeddedChannel channel = new EmbeddedChannel();
  private boolean upToDate = true;
  private int sent;

  @BeforeEach
  void begin() {
    incoming.readFrom(channel, () -> upToDate);
    incoming.begin(pool.lease(LENGTH));
  }

  @AfterEach
  void everythingIsGivenBack() {
    incoming.discard();
    assertThat(pool.outstanding()).isZero();
  }

  /** The buffer that a channel reads into next. */
  private ByteBuf next() {
    return channel.config().getRecvByteBufAllocator().newHandle().allocate(channel.alloc());
  }

  /** What a socket does with it, and what its handler does then. */
  private boolean read(ByteBuf buffer, int count) {
    for (int i = 0; i < count; i++) {
      buffer.writeByte(valueAt(sent++));
    }
    boolean complete = incoming.fill(buffer);
    assertThat(buffer.isReadable()).isFalse();
    buffer.release();
    return complete;
  }

  private static byte valueAt(int index) {
    return (byte) (index * 31 + (index >> 8));
  }

  private void takeAndCheck() {
    Payload payload = incoming.take();
    for (int i = 0; i < LENGTH; i++) {
      assertThat(payload.view().get(i)).isEqualTo(valueAt(i));
    }
    payload.release();
    assertThat(incoming.begun()).isFalse();
  }

  @Test
  void largeOnesAreReadToTheirPlaceAndNoFurther() {
    assertThat(read(Unpooled.buffer(), 1000)).isFalse();
    ByteBuf large = next();
    assertThat(large.capacity()).isEqualTo(LENGTH - 1000);
    assertThat(read(large, 60_000)).isFalse();

    ByteBuf rest = next();
    assertThat(rest.capacity()).isEqualTo(LENGTH - 61_000);
    assertThat(read(rest, LENGTH - 61_000)).isTrue();
    takeAndCheck();
  }

  @Test
  void aSmallRestComesWithWhatFollowsIt() {
    assertThat(read(next(), LENGTH - 10)).isFalse();
    ByteBuf more = next();
    assertThat(more.capacity()).isGreaterThan(10);
    while (sent < LENGTH + 3) {
      more.writeByte(valueAt(sent++));
    }

    assertThat(incoming.fill(more)).isTrue();
    assertThat(more.readableBytes()).isEqualTo(3);
    more.release();
    takeAndCheck();
  }

  @Test
  void nothingIsPlacedBeforeWhatStillWaits() {
    upToDate = false;
    ByteBuf waits = next();
    assertThat(waits.capacity()).isLessThan(LENGTH);
    waits.release();
  }
}
