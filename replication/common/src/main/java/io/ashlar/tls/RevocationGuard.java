package io.ashlar.tls;

import io.ashlar.guard.RareLog;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ReferenceCountUtil;
import java.time.Instant;
import java.util.Map;
import javax.net.ssl.SSLSession;
import org.slf4j.LoggerFactory;

/** Closes a connection before it delivers anything from a revoked peer. Its channel's loop only. */
final class RevocationGuard extends ChannelInboundHandlerAdapter {
  private static final RareLog LOG = new RareLog(LoggerFactory.getLogger(RevocationGuard.class));

  private final Tls tls;

  /** The revocations that the peer is known not to be among. */
  private Map<String, Instant> passed = Map.of();

  RevocationGuard(Tls tls) {
    this.tls = tls;
  }

  @Override
  @SuppressWarnings("ReferenceEquality") // the map is replaced when it changes
  public void channelRead(ChannelHandlerContext context, Object message) {
    Map<String, Instant> current = tls.revocations();
    if (current != passed) {
      SSLSession session = context.pipeline().get(SslHandler.class).engine().getSession();
      if (tls.isRevoked(session)) {
        LOG.warn("peer_revoked", "event=peer_revoked peer={}", Tls.peer(session).orElse(""));
        ReferenceCountUtil.release(message);
        var _ = context.close();
        return;
      }
      passed = current;
    }
    context.fireChannelRead(message);
  }
}
