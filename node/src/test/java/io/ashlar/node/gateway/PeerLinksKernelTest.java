package io.ashlar.node.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.control.HostPort;
import io.ashlar.sys.NetworkNamespace;
import io.netty.channel.Channel;
import io.netty.channel.EventLoopGroup;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A link between two gateways in a network namespace of its own. */
@Tag("kernel")
final class PeerLinksKernelTest {
  private static final HostPort SERVER = HostPort.parse("127.0.0.1:7437");

  @Test
  void bothEndsCloseALinkWhosePacketsAreLost() throws Exception {
    FutureTask<Void> scenario =
        new FutureTask<>(() -> {
          NetworkNamespace.isolateThread(); // the loop's thread inherits it
          EventLoopGroup loops = Sockets.newLoops(1);
          try {
            loseALink(loops);
          } finally {
            var _ = loops.shutdownGracefully(0, 1, TimeUnit.SECONDS);
          }
          return null;
        });
    Thread.ofPlatform().start(scenario);
    scenario.get();
  }

  private static void loseALink(EventLoopGroup loops) throws Exception {
    PeerLinks links = new PeerLinks(Optional.empty());
    CompletableFuture<Channel> accepted = new CompletableFuture<>();
    var _ =
        Sockets.listen(
            loops,
            SERVER.address(),
            peer -> {
              accepted.complete(peer);
              var _ = links.authenticate(peer).thenRun(() -> Handshake.send(peer, Hello.ACCEPTED));
            });
    Channel client = links.dial(loops.next(), "server", SERVER, new Hello("v", 1, "client")).get();
    Channel server = accepted.get();
    List.of(client, server).forEach(end -> end.config().setAutoRead(true));

    assertThat(new ProcessBuilder("ip", "link", "set", "lo", "down").start().waitFor()).isZero();
    Handshake.send(client, "a call");

    // Left to its defaults, TCP takes 15 minutes at the sending end and 2 hours at the idle one.
    assertThat(client.closeFuture().await(1, TimeUnit.MINUTES)).isTrue();
    assertThat(server.closeFuture().await(1, TimeUnit.MINUTES)).isTrue();
  }
}
