package io.ashlar.node.gateway;

import io.ashlar.control.HostPort;
import io.ashlar.tls.Tls;
import io.ashlar.tls.TlsNames;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Connections between gateways: mutual TLS with the nodes' certificates, then a {@link Hello}. */
final class PeerLinks {
  private final Optional<Tls> identity;
  private final Optional<Supplier<SslContext>> clientTls;
  private final Optional<Supplier<SslContext>> serverTls;

  PeerLinks(Optional<Tls> tls) {
    identity = tls;
    clientTls = tls.map(it -> it.context(Tls::client));
    serverTls = tls.map(it -> it.context(own -> own.server(ClientAuth.REQUIRE)));
  }

  private void guard(Channel channel) {
    identity.ifPresent(it -> channel.pipeline().addLast(it.revocationGuard()));
  }

  /** Completes on the loop, once the server has accepted. */
  CompletableFuture<Channel> dial(EventLoop loop, String server, HostPort address, Hello hello) {
    return Sockets.whenConnected(Sockets.connect(loop, address.address()))
        .thenCompose(channel -> {
          Sockets.closeWhenUnreachable(channel);
          clientTls.ifPresent(tls ->
              channel
                  .pipeline()
                  .addLast(
                      tls.get()
                          .newHandler(channel.alloc(), TlsNames.node(server), address.port())));
          guard(channel);
          CompletableFuture<String> response = Handshake.receive(channel);
          Handshake.send(channel, hello.line());
          return response.thenApply(line -> requireAccepted(channel, line));
        });
  }

  private static Channel requireAccepted(Channel channel, String response) {
    if (!response.equals(Hello.ACCEPTED)) {
      Sockets.close(channel);
      throw new IllegalStateException("the peer is not an NFS gateway");
    }
    return channel;
  }

  /** The request on an accepted channel. Fails unless the peer is the node that it names. */
  CompletableFuture<Hello> authenticate(Channel channel) {
    Sockets.closeWhenUnreachable(channel);
    Optional<SslHandler> tls = serverTls.map(it -> it.get().newHandler(channel.alloc()));
    tls.ifPresent(channel.pipeline()::addLast);
    guard(channel);
    return Handshake.receive(channel)
        .thenApply(line ->
            Hello.parse(line)
                .filter(hello ->
                    tls.isEmpty()
                        || Tls.peer(tls.get().engine().getSession())
                            .equals(Optional.of(TlsNames.node(hello.node()))))
                .orElseThrow(() ->
                    new IllegalArgumentException(
                        "invalid request, or another node's certificate")));
  }
}
