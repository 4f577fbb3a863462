package io.ashlar.net;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.netty.channel.ChannelException;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.epoll.EpollSocketChannelConfig;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** On sockets of this machine's kernel, which are never connected. */
final class CongestionControlTest {
  @BeforeEach
  void needsEpoll() {
    assumeTrue(Epoll.isAvailable(), "no epoll");
  }

  private static String chosenInsteadOf(String first) {
    EpollSocketChannel channel = new EpollSocketChannel();
    try {
      EpollSocketChannelConfig tcp = channel.config();
      CongestionControl.set(tcp, first);
      assertThat(CongestionControl.name(tcp)).isEqualTo(first);
      CongestionControl.choose(tcp);
      return CongestionControl.name(tcp);
    } catch (ChannelException missing) {
      assumeTrue(false, first + " cannot be had here");
      throw missing;
    } finally {
      channel.unsafe().closeForcibly();
    }
  }

  @Test
  void bbrIsLeft() {
    assertThat(chosenInsteadOf("bbr")).isIn("cubic", "reno");
  }

  @Test
  void othersStay() {
    assertThat(chosenInsteadOf("reno")).isEqualTo("reno");
  }
}
