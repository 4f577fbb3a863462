package io.ashlar.sanity.demo;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;

/** A blocking NBD client. A user without root cannot install libnbd for the demo. */
final class NbdExport implements AutoCloseable {
  private static final int GREETING_BYTES = 18;
  private static final int FIXED_NEWSTYLE_NO_ZEROES = 3;
  private static final long OPTION_MAGIC = 0x49484156454f5054L;
  private static final int OPTION_EXPORT_NAME = 1;
  private static final int EXPORT_INFO_BYTES = 10;
  private static final int REQUEST_MAGIC = 0x25609513;
  private static final int REPLY_MAGIC = 0x67446698;
  private static final int READ = 0;
  private static final int WRITE = 1;
  private static final int FLUSH = 3;

  private final SocketChannel channel;
  private final DataInputStream in;
  private final DataOutputStream out;

  NbdExport(Path socket, String name) throws IOException {
    channel = SocketChannel.open(UnixDomainSocketAddress.of(socket));
    in = new DataInputStream(Channels.newInputStream(channel));
    out = new DataOutputStream(new BufferedOutputStream(Channels.newOutputStream(channel)));
    try {
      negotiate(name.getBytes(UTF_8));
    } catch (IOException refused) {
      channel.close();
      throw new IOException(socket + " does not export " + name, refused);
    }
  }

  private void negotiate(byte[] name) throws IOException {
    in.skipNBytes(GREETING_BYTES);
    out.writeInt(FIXED_NEWSTYLE_NO_ZEROES);
    out.writeLong(OPTION_MAGIC);
    out.writeInt(OPTION_EXPORT_NAME);
    out.writeInt(name.length);
    out.write(name);
    out.flush();
    in.skipNBytes(EXPORT_INFO_BYTES);
  }

  byte[] read(long offset, int length) throws IOException {
    request(READ, offset, length, new byte[0]);
    byte[] data = new byte[length];
    in.readFully(data);
    return data;
  }

  void writeDurably(long offset, byte[] data) throws IOException {
    request(WRITE, offset, data.length, data);
    request(FLUSH, 0, 0, new byte[0]);
  }

  private void request(int type, long offset, int length, byte[] payload) throws IOException {
    out.writeInt(REQUEST_MAGIC);
    out.writeInt(type); // no flags in the upper half
    out.writeLong(0); // the cookie; only one request is in flight
    out.writeLong(offset);
    out.writeInt(length);
    out.write(payload);
    out.flush();
    int magic = in.readInt();
    int error = in.readInt();
    in.skipNBytes(Long.BYTES);
    if (magic != REPLY_MAGIC || error != 0) {
      throw new IOException("NBD command %d at %d failed: error %d".formatted(type, offset, error));
    }
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}
