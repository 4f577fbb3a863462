package io.ashlar.node;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks systemd whether the machine is shutting down, which a SIGTERM alone does not tell. The image
 * has no systemctl, so this sends the one D-Bus call behind {@code systemctl is-system-running}.
 */
final class HostShutdown {
  private static final Logger LOG = LoggerFactory.getLogger(HostShutdown.class);

  static final Path SYSTEMD = Path.of("/run/systemd/private");

  private static final long TIMEOUT_SECONDS = 10;
  private static final int HEADER_BYTES = 16;
  private static final int MESSAGE_BYTES_MAX = 1 << 20;
  private static final byte METHOD_CALL = 1;
  private static final byte METHOD_RETURN = 2;
  private static final byte SIGNAL = 4;

  private HostShutdown() {}

  /** False unless systemd says so: a wrong yes would fail the I/O of running pods. */
  static boolean isUnderWay(Path socket) {
    if (!Files.exists(socket)) {
      return false;
    }
    FutureTask<Boolean> query = new FutureTask<>(() -> isStopping(socket));
    Thread.ofPlatform().name("systemd-query").daemon().start(query);
    try {
      return query.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    } catch (ExecutionException | TimeoutException failed) {
      LOG.warn("event=system_state_unknown reason=\"{}\"", failed.toString());
      return false;
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      return false;
    } finally {
      query.cancel(true);
    }
  }

  private static boolean isStopping(Path socket) throws IOException {
    try (SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
      DataInputStream in = new DataInputStream(Channels.newInputStream(channel));
      channel.write(US_ASCII.encode("\0AUTH EXTERNAL 30\r\n")); // user 0
      while (in.readByte() != '\n') {
        // After a refusal, systemd closes the connection at BEGIN.
      }
      channel.write(US_ASCII.encode("BEGIN\r\n"));
      channel.write(request());
      while (true) {
        ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES).order(ByteOrder.LITTLE_ENDIAN);
        in.readFully(header.array());
        long length = (header.getInt(12) + 7L) / 8 * 8 + header.getInt(4);
        if (length < 0 || length > MESSAGE_BYTES_MAX) {
          throw new IOException("malformed D-Bus message");
        }
        String rest = new String(in.readNBytes((int) length), US_ASCII);
        if (header.get(1) != SIGNAL) {
          return header.get(1) == METHOD_RETURN && rest.endsWith("\0stopping\0");
        }
      }
    }
  }

  static ByteBuffer request() {
    ByteBuffer out = ByteBuffer.allocate(256).order(ByteOrder.LITTLE_ENDIAN);
    out.put(new byte[] {'l', METHOD_CALL, 0, 1}).putInt(0).putInt(1).putInt(0);
    text(field(out, 1, 'o'), "/org/freedesktop/systemd1");
    text(field(out, 2, 's'), "org.freedesktop.DBus.Properties");
    text(field(out, 3, 's'), "Get");
    field(out, 8, 'g').put(new byte[] {2, 's', 's', 0});
    out.putInt(12, out.position() - HEADER_BYTES);
    int body = align(out, 8).position();
    text(out, "org.freedesktop.systemd1.Manager");
    text(out, "SystemState");
    return out.putInt(4, out.position() - body).flip();
  }

  private static ByteBuffer field(ByteBuffer out, int code, char type) {
    return align(out, 8).put(new byte[] {(byte) code, 1, (byte) type, 0});
  }

  private static void text(ByteBuffer out, String text) {
    align(out, 4).putInt(text.length()).put(text.getBytes(US_ASCII)).put((byte) 0);
  }

  private static ByteBuffer align(ByteBuffer out, int bytes) {
    return out.position(Math.ceilDiv(out.position(), bytes) * bytes);
  }
}
