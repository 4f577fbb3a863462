package io.ashlar.net;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.ssl.ReferenceCountedOpenSslEngine;
import io.netty.handler.ssl.SslHandler;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLException;

/**
 * Has BoringSSL decrypt a large payload straight into its buffer. The handshake, alerts and all
 * other bytes take Netty's path, through a buffer of its own. Loop thread only.
 */
final class PlacingSslHandler extends SslHandler {
  /** What takes Netty's path before the next look for a large payload. */
  private static final int STEP_BYTES = 32 << 10;

  private IncomingPayload payload = new IncomingPayload();

  private PlacingSslHandler(SSLEngine engine) {
    super(engine);
  }

  /**
   * Replaces a new handler, unless its engine is the JDK's. Only a handler's engine accepts partial
   * records.
   */
  static SslHandler replacing(SslHandler unused) {
    return unused.engine() instanceof ReferenceCountedOpenSslEngine
        ? new PlacingSslHandler(unused.engine())
        : unused;
  }

  void placeInto(IncomingPayload incoming) {
    payload = incoming;
  }

  /** Called again for as long as it consumes bytes. */
  @Override
  protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out)
      throws SSLException {
    ByteBuf place = payload.place();
    if (place != null && decryptInto(place, context, in)) {
      return;
    }
    if (in.readableBytes() <= STEP_BYTES) {
      super.decode(context, in, out); // a slice would allocate a ByteBuffer for each record
      return;
    }
    ByteBuf step = in.slice(in.readerIndex(), STEP_BYTES);
    try {
      super.decode(context, step, out);
    } finally {
      in.skipBytes(step.readerIndex());
    }
  }

  /** False if the engine needs Netty's path next, as for plaintext beyond the payload. */
  private boolean decryptInto(ByteBuf place, ChannelHandlerContext context, ByteBuf in)
      throws SSLException {
    SSLEngineResult result = engine().unwrap(in.nioBuffer(), place.nioBuffer(0, place.capacity()));
    in.skipBytes(result.bytesConsumed());
    context.fireChannelRead(place.writerIndex(result.bytesProduced()));
    return result.getStatus() == SSLEngineResult.Status.OK
        && result.getHandshakeStatus() == SSLEngineResult.HandshakeStatus.NOT_HANDSHAKING
        && result.bytesConsumed() > 0;
  }
}
