package io.ashlar.node.gateway;

import io.netty.buffer.ByteBuf;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * An NFS COMPOUND (RFC 8881) that writes or commits a file.
 *
 * @param slot of its session; {@link #NO_SLOT} in NFS 4.0
 * @param file the hash of the file handle
 */
record NfsCall(int xid, Kind kind, int file, int slot, int sequence) {
  enum Kind {
    UNSTABLE_WRITE,
    STABLE_WRITE,
    COMMIT
  }

  static final int NO_SLOT = -1;

  private static final int RPC_CALL = 0;
  private static final int PROCEDURE_COMPOUND = 1;
  private static final int UNSTABLE = 0;
  private static final int SESSION_ID_BYTES = 16;

  /** Whether the server calls fsync for it, and so may consume a writeback error. */
  boolean syncs() {
    return kind != Kind.UNSTABLE_WRITE;
  }

  /** Empty if the message is no call, but the reply to a callback. */
  static OptionalInt xid(ByteBuf message) {
    int start = message.readerIndex();
    return message.readableBytes() >= 8 && message.getInt(start + 4) == RPC_CALL
        ? OptionalInt.of(message.getInt(start))
        : OptionalInt.empty();
  }

  /** Consumes the start of a message. Follows the operations that Linux and libnfs put first. */
  static Optional<NfsCall> parse(ByteBuf in) {
    try {
      int xid = in.readInt();
      // The RPC version, the program and its version precede the procedure.
      if (in.readInt() != RPC_CALL || in.skipBytes(12).readInt() != PROCEDURE_COMPOUND) {
        return Optional.empty();
      }
      NfsReply.skipOpaque(in.skipBytes(4)); // credential
      NfsReply.skipOpaque(in.skipBytes(4)); // verifier
      NfsReply.skipOpaque(in); // tag
      return compound(xid, in.skipBytes(4)); // minor version
    } catch (IndexOutOfBoundsException | IllegalArgumentException truncated) {
      return Optional.empty();
    }
  }

  private static Optional<NfsCall> compound(int xid, ByteBuf in) {
    int file = 0;
    int slot = NO_SLOT;
    int sequence = 0;
    for (int left = in.readInt(); left > 0; left--) {
      switch (in.readInt()) {
        case NfsReply.SEQUENCE -> {
          sequence = in.skipBytes(SESSION_ID_BYTES).readInt();
          slot = in.readInt();
          in.skipBytes(8); // highest slot, and whether to cache the reply
        }
        case NfsReply.PUTFH -> {
          int length = in.readInt();
          file = in.readSlice(length).hashCode();
          in.skipBytes(-length & 3);
        }
        case NfsReply.GETATTR -> in.skipBytes(Integer.BYTES * in.readInt());
        case NfsReply.WRITE -> {
          int stable = in.skipBytes(NfsReply.STATE_ID_BYTES + Long.BYTES).readInt();
          Kind kind = stable == UNSTABLE ? Kind.UNSTABLE_WRITE : Kind.STABLE_WRITE;
          return Optional.of(new NfsCall(xid, kind, file, slot, sequence));
        }
        case NfsReply.COMMIT -> {
          return Optional.of(new NfsCall(xid, Kind.COMMIT, file, slot, sequence));
        }
        default -> {
          return Optional.empty();
        }
      }
    }
    return Optional.empty();
  }
}
