package io.ashlar.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.block.AlignedPool;
import io.ashlar.env.Link;
import io.ashlar.wire.Message;
import io.netty.channel.embedded.EmbeddedChannel;
import java.nio.channels.NotYetConnectedException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class UnconnectedSocketTest {
  @Test
  void enotconnClosesTheLinkInsteadOfTheProcess() {
    List<String> reasons = new ArrayList<>();
    Link.Handler<Message> handler =
        new Link.Handler<>() {
          @Override
          public void opened(Link<Message> link) {}

          @Override
          public void received(Link<Message> link, Message message) {}

          @Override
          public void closed(Link<Message> link, String reason) {
            reasons.add(reason);
          }
        };
    EmbeddedChannel channel =
        new EmbeddedChannel(new NettyLink(handler, new AlignedPool(1 << 20), () -> {}));
    channel.pipeline().fireExceptionCaught(new NotYetConnectedException());
    channel.runPendingTasks();
    assertThat(reasons).containsExactly("the socket is not connected");
  }
}
