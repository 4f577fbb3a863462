package io.ashlar.net;

import io.netty.channel.Channel;
import io.netty.channel.unix.RawUnixChannelOption;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * The fields of {@code struct tcp_info} (linux/tcp.h, from 4.19) that a probe needs.
 *
 * @param lost retransmissions, without those that the peer reported as duplicates
 * @param acknowledged whether the peer's kernel has all bytes that were written
 */
record TcpCounters(
    int segmentBytes,
    int frameBytes,
    int packets,
    int lost,
    int roundTripMicros,
    boolean acknowledged) {
  private static final RawUnixChannelOption TCP_INFO =
      new RawUnixChannelOption("TCP_INFO_RAW", 6, 11, 224);

  private static final int SND_MSS = 16;
  private static final int UNACKED = 24;
  private static final int PMTU = 60;
  private static final int TOTAL_RETRANS = 100;
  private static final int NOTSENT_BYTES = 144;
  private static final int MIN_RTT = 148;
  private static final int DATA_SEGS_OUT = 156;
  private static final int DSACK_DUPS = 216;

  static TcpCounters of(Channel channel) {
    ByteBuffer info = channel.config().getOption(TCP_INFO).order(ByteOrder.nativeOrder());
    return new TcpCounters(
        info.getInt(SND_MSS),
        info.getInt(PMTU),
        info.getInt(DATA_SEGS_OUT),
        info.getInt(TOTAL_RETRANS) - info.getInt(DSACK_DUPS),
        Math.max(0, info.getInt(MIN_RTT)),
        info.getInt(UNACKED) == 0 && info.getInt(NOTSENT_BYTES) == 0);
  }
}
