package io.ashlar.node.gateway;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.epoll.Native;
import io.netty.channel.unix.FileDescriptor;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.concurrent.FastThreadLocal;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Moves bytes between two plain TCP connections inside the kernel, with splice(2). It takes only
 * what can move at once. Waiting, errors and the end of a connection remain with Netty.
 */
final class Splicer {
  private static final Logger LOG = LoggerFactory.getLogger(Splicer.class);

  /** Bounds one call, so that the loop's other connections get their turn. */
  private static final int CALL_BYTES_MAX = 1 << 20;

  /** One for each loop. It is empty between calls. */
  private static final FastThreadLocal<FileDescriptor[]> PIPE =
      new FastThreadLocal<>() {
        @Override
        protected FileDescriptor[] initialValue() throws IOException {
          return FileDescriptor.pipe();
        }

        @Override
        protected void onRemoval(FileDescriptor[] ends) throws IOException {
          ends[0].close();
          ends[1].close();
        }
      };

  private Splicer() {}

  static boolean supports(Channel channel) {
    return channel instanceof EpollSocketChannel
        && channel.pipeline().get(SslHandler.class) == null;
  }

  /** Returns the bytes taken from the source. Call it on the loop of both channels. */
  static int move(Channel from, Channel to, int bytesMax) {
    int wanted = Math.min(bytesMax, CALL_BYTES_MAX);
    int moved = 0;
    try {
      FileDescriptor[] pipe = PIPE.get();
      while (moved < wanted && from.isActive() && isDrained(to)) {
        int taken = Native.splice(descriptor(from), -1, pipe[1].intValue(), -1, wanted - moved);
        if (taken == 0) {
          break;
        }
        moved += taken;
        pass(pipe[0], to, taken);
      }
    } catch (IOException failed) {
      LOG.debug("event=nfs_relay_ended reason=\"{}\"", failed.getMessage());
      PIPE.remove(); // it may hold bytes of this connection
      Sockets.close(from);
    }
    return moved;
  }

  /** Otherwise spliced bytes would overtake those that Netty has queued. */
  private static boolean isDrained(Channel to) {
    return to.isActive() && to.unsafe().outboundBuffer().totalPendingWriteBytes() == 0;
  }

  /** Empties the pipe. What the socket does not take is copied and queued. */
  private static void pass(FileDescriptor pipe, Channel to, int bytes) throws IOException {
    int left = bytes - Native.splice(pipe.intValue(), -1, descriptor(to), -1, bytes);
    if (left == 0) {
      return;
    }
    ByteBuf rest = to.alloc().directBuffer(left);
    try {
      if (pipe.read(rest.nioBuffer(0, left), 0, left) != left) {
        throw new IOException("short read from a pipe");
      }
      // Past the handlers, like the spliced bytes: the caller accounts for all of them.
      to.pipeline()
          .firstContext()
          .writeAndFlush(rest.writerIndex(left).retain())
          .addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
    } finally {
      rest.release();
    }
  }

  private static int descriptor(Channel channel) {
    return ((EpollSocketChannel) channel).fd().intValue();
  }
}
