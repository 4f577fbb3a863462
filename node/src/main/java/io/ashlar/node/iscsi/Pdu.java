package io.ashlar.node.iscsi;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;

/**
 * The framing of iSCSI (RFC 7143, section 11.2). There are no digests: tgt is left to decline them.
 */
final class Pdu {
  static final int SCSI_COMMAND = 0x01;
  static final int DATA_OUT = 0x05;
  static final int SCSI_RESPONSE = 0x21;
  static final int TEXT_RESPONSE = 0x24;
  static final int DATA_IN = 0x25;

  private static final int HEADER_BYTES = 48;
  private static final int CHECK_CONDITION = 2;

  private final ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES);
  private final byte[] additionalHeaders;
  private byte[] data;

  Pdu(DataInputStream in, int dataBytesMax) throws IOException {
    in.readFully(header.array());
    int length = header.getInt(4) & 0xffffff;
    if (length > dataBytesMax) {
      throw new IOException("a data segment of " + length + " bytes is too long");
    }
    additionalHeaders = new byte[4 * Byte.toUnsignedInt(header.get(4))];
    in.readFully(additionalHeaders);
    data = new byte[length];
    in.readFully(data);
    in.skipNBytes(padding());
  }

  void writeTo(OutputStream out) throws IOException {
    out.write(header.array());
    out.write(additionalHeaders);
    out.write(data);
    out.write(new byte[padding()]);
  }

  private int padding() {
    return -data.length & 3;
  }

  int opcode() {
    return header.get(0) & 0x3f;
  }

  int taskTag() {
    return header.getInt(16);
  }

  byte[] data() {
    return data;
  }

  void setData(byte[] replacement) {
    data = replacement;
    header.putInt(4, header.get(4) << 24 | data.length);
  }

  /** A command's descriptor block, as a writable view. */
  ByteBuffer cdb() {
    return header.slice(32, 16);
  }

  /** What the initiator of a command expects to transfer. */
  long transferBytes() {
    return Integer.toUnsignedLong(header.getInt(20));
  }

  /** Whether a response has the status GOOD. */
  boolean isGood() {
    return header.getShort(2) == 0;
  }

  /** Of a response, whose sense data tgt sends in the fixed format; 0 if there is none. */
  int senseKey() {
    return header.get(3) == CHECK_CONDITION && data.length > 4 ? data[4] & 0x0f : 0;
  }

  /** Replaces the sense key and the additional sense code of a response that has them. */
  void setSense(int key, int code) {
    if (data.length >= 16) {
      ByteBuffer.wrap(data).put(4, (byte) ((data[4] & 0xf0) | key)).putShort(14, (short) code);
    }
  }

  /** Of the data of a Data-In PDU, within its command's transfer. */
  int bufferOffset() {
    return header.getInt(40);
  }

  /** Whether a Data-In PDU also ends its command. */
  boolean hasStatus() {
    return (header.get(1) & 1) != 0;
  }

  /** Clears a response's residual, status and sense data. */
  void setGood() {
    header.put(1, (byte) 0x80).putShort(2, (short) 0).putInt(44, 0);
    setData(new byte[0]);
  }
}
