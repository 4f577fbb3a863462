package io.ashlar.sanity.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;

/** A blocking NBD client. A user without root cannot install libnbd for the demo. */
public final class NbdExport implements AutoCloseable {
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
  private static final int TRIM = 4;
  private static final int QUEUE_DEPTH = 32;

  private final SocketChannel channel;
  private final DataInputStream in;
  private final DataOutputStream out;
  private int inFlight;

  public NbdExport(DevCluster cluster, String node, String name) throws IOException {
    Path socket = cluster.folder(node).resolve("nbd.sock");
    channel = SocketChannel.open(UnixDomainSocketAddress.of(socket));
    in = new DataInputStream(new BufferedInputStream(Channels.newInputStream(channel)));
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

  public byte[] read(long offset, int length) throws IOException {
    awaitReplies();
    send(READ, offset, length, new byte[0]);
    awaitReplies();
    byte[] data = new byte[length];
    in.readFully(data);
    return data;
  }

  /** Does not wait for the reply, so writes between two flushes may apply in any order. */
  public void write(long offset, byte[] data) throws IOException {
    send(WRITE, offset, data.length, data);
  }

  /** Queued like a {@link #write}. */
  public void trim(long offset, int length) throws IOException {
    send(TRIM, offset, length, new byte[0]);
  }

  /** Makes all earlier requests durable, or reports their failure. */
  public void flush() throws IOException {
    awaitReplies();
    send(FLUSH, 0, 0, new byte[0]);
    awaitReplies();
  }

  public void writeDurably(long offset, byte[] data) throws IOException {
    write(offset, data);
    flush();
  }

  private void send(int type, long offset, int length, byte[] payload) throws IOException {
    if (inFlight == QUEUE_DEPTH) {
      awaitReplies();
    }
    out.writeInt(REQUEST_MAGIC);
    out.writeInt(type); // no flags in the upper half
    out.writeLong(offset); // the cookie
    out.writeLong(offset);
    out.writeInt(length);
    out.write(payload);
    inFlight++;
  }

  private void awaitReplies() throws IOException {
    out.flush();
    for (; inFlight > 0; inFlight--) {
      int magic = in.readInt();
      int error = in.readInt();
      long offset = in.readLong();
      if (magic != REPLY_MAGIC || error != 0) {
        throw new IOException("The NBD request at %d failed: error %d".formatted(offset, error));
      }
    }
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}
