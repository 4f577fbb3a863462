package io.ashlar.net;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.netty.channel.ChannelException;
import io.netty.channel.epoll.EpollSocketChannelConfig;
import io.netty.channel.unix.RawUnixChannelOption;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * How TCP finds out how much a path takes (tcp(7), TCP_CONGESTION). Machines that talk to the
 * internet may have BBR as their default, which sends by timers: between nodes that takes a fifth
 * more CPU time, and a quarter of what large writes could have.
 */
final class CongestionControl {
  private static final int IPPROTO_TCP = 6;
  private static final int TCP_CONGESTION = 13;

  /** TCP_CA_NAME_MAX of linux/tcp.h. */
  private static final int NAME_BYTES = 16;

  private static final String PACED = "bbr";

  /** The kernel's own default, and what every kernel has and allows. */
  private static final List<String> INSTEAD = List.of("cubic", "reno");

  private CongestionControl() {}

  /** Before the channel is connected, or once it is; what cannot be had is left as it is. */
  static void choose(EpollSocketChannelConfig tcp) {
    if (!name(tcp).startsWith(PACED)) {
      return;
    }
    for (String wanted : INSTEAD) {
      try {
        set(tcp, wanted);
        return;
      } catch (ChannelException notAllowed) {
        // the next one is
      }
    }
  }

  /** Throws if this machine does not have it, or does not allow it. */
  static void set(EpollSocketChannelConfig tcp, String wanted) {
    byte[] name = wanted.getBytes(US_ASCII);
    tcp.setOption(option(name.length), ByteBuffer.allocateDirect(name.length).put(name).flip());
  }

  static String name(EpollSocketChannelConfig tcp) {
    ByteBuffer found = tcp.getOption(option(NAME_BYTES));
    return US_ASCII.decode(found).toString().replace("\0", "");
  }

  private static RawUnixChannelOption option(int lengthBytes) {
    return new RawUnixChannelOption("TCP_CONGESTION", IPPROTO_TCP, TCP_CONGESTION, lengthBytes);
  }
}
