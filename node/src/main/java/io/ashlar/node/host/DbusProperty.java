package io.ashlar.node.host;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;

/**
 * Reads one property over D-Bus, as root. The image has neither busctl nor a D-Bus library.
 *
 * @param service its name on a message bus; empty if the socket is the service's own
 */
record DbusProperty(String service, String object, String owner, String name) {
  private static final String BUS = "org.freedesktop.DBus";
  private static final int HEADER_BYTES = 16;
  private static final int MESSAGE_BYTES_MAX = 1 << 20;
  private static final byte METHOD_CALL = 1;
  private static final byte METHOD_RETURN = 2;
  private static final byte SIGNAL = 4;

  /** Returns the marshalled variant, one character a byte; empty after an error reply. Blocks. */
  String read(Path socket) throws IOException {
    try (SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
      DataInputStream in = new DataInputStream(Channels.newInputStream(channel));
      // As user 0. BEGIN goes first, because systemd may not answer a call that arrives with it.
      channel.write(US_ASCII.encode("\0AUTH EXTERNAL 30\r\nBEGIN\r\n"));
      while (in.readByte() != '\n') {
        // After a refusal, the peer closes the connection.
      }
      if (!service.isEmpty()) {
        channel.write(call(1, BUS, "/org/freedesktop/DBus", BUS, "Hello"));
        var _ = reply(in);
      }
      channel.write(request());
      return reply(in);
    }
  }

  ByteBuffer request() {
    return call(2, service, object, BUS + ".Properties", "Get", owner, name);
  }

  private static String reply(DataInputStream in) throws IOException {
    while (true) {
      ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES).order(ByteOrder.LITTLE_ENDIAN);
      in.readFully(header.array());
      long fields = (header.getInt(12) + 7L) / 8 * 8;
      int body = header.getInt(4);
      if (fields < 0 || body < 0 || fields + body > MESSAGE_BYTES_MAX) {
        throw new IOException("malformed D-Bus message");
      }
      in.skipNBytes(fields);
      String text = new String(in.readNBytes(body), ISO_8859_1);
      if (header.get(1) != SIGNAL) {
        return header.get(1) == METHOD_RETURN ? text : "";
      }
    }
  }

  private static ByteBuffer call(
      int serial,
      String destination,
      String path,
      String face,
      String method,
      String... arguments) {
    ByteBuffer out = ByteBuffer.allocate(512).order(ByteOrder.LITTLE_ENDIAN);
    out.put(new byte[] {'l', METHOD_CALL, 0, 1}).putInt(0).putInt(serial).putInt(0);
    text(field(out, 1, 'o'), path);
    text(field(out, 2, 's'), face);
    text(field(out, 3, 's'), method);
    if (!destination.isEmpty()) {
      text(field(out, 6, 's'), destination);
    }
    String signature = "s".repeat(arguments.length);
    field(out, 8, 'g')
        .put((byte) signature.length())
        .put(signature.getBytes(US_ASCII))
        .put((byte) 0);
    out.putInt(12, out.position() - HEADER_BYTES);
    int body = align(out, 8).position();
    for (String argument : arguments) {
      text(out, argument);
    }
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
