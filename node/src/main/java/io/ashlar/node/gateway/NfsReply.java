package io.ashlar.node.gateway;

import io.netty.buffer.ByteBuf;
import java.util.OptionalInt;

/**
 * Reads what an RPC reply (RFC 5531) to an NFS COMPOUND (RFC 8881) means for durability, and
 * corrects one reply.
 */
final class NfsReply {
  enum Kind {
    ORDINARY,
    /** May acknowledge a new size, mode, owner or time, which Ganesha does not sync. */
    SETS_ATTRIBUTES,
    /** The server's fsync failed, so the kernel may have dropped unstable writes. */
    COMMIT_FAILED
  }

  private static final int ACCESS = 3;
  private static final int CLOSE = 4;
  static final int COMMIT = 5;
  private static final int CREATE = 6;
  static final int GETATTR = 9;
  private static final int GETFH = 10;
  private static final int LINK = 11;
  private static final int LOOKUP = 15;
  private static final int LOOKUPP = 16;
  private static final int OPEN = 18;
  private static final int OPEN_DOWNGRADE = 21;
  static final int PUTFH = 22;
  private static final int PUTROOTFH = 24;
  private static final int RESTOREFH = 31;
  private static final int SAVEFH = 32;
  private static final int SETATTR = 34;
  static final int WRITE = 38;
  private static final int GET_DIR_DELEGATION = 46;
  static final int SEQUENCE = 53;
  private static final int ILLEGAL = 10044;

  private static final int RPC_REPLY = 1;
  private static final int OK = 0;
  private static final int ERR_IO = 5;
  private static final int ERR_NOSPC = 28;
  private static final int ERR_BADHANDLE = 10001;
  private static final int ERR_NOTSUPP = 10004;
  private static final int ERR_SERVERFAULT = 10006;
  private static final int ERR_OP_ILLEGAL = 10044;
  private static final int DELEGATE_NONE = 0;
  private static final int DELEGATE_NONE_EXT = 3;
  private static final int WHY_CONTENTION = 1;
  private static final int WHY_RESOURCE = 2;
  private static final int ATTRIBUTE_MODE = 33;
  static final int STATE_ID_BYTES = 16;
  private static final int CHANGE_INFO_BYTES = 20;

  private NfsReply() {}

  /** Consumes the start of a message. One that it cannot follow counts as setting attributes. */
  static Kind classify(ByteBuf in) {
    try {
      return skipRpcHeader(in) ? compound(in) : Kind.ORDINARY;
    } catch (IndexOutOfBoundsException | IllegalArgumentException truncated) {
      return Kind.SETS_ATTRIBUTES;
    }
  }

  /**
   * From 6.19, Linux sends GET_DIR_DELEGATION after SEQUENCE and PUTFH. Ganesha 4.3 to 6.5 call
   * that operation illegal, and the system call fails with EREMOTEIO. This rewrites such a reply in
   * place to NOTSUPP, on which the client retries without it and stops asking.
   */
  static void correctDirectoryDelegation(ByteBuf in) {
    try {
      if (!skipRpcHeader(in)) {
        return;
      }
      int statusAt = in.readerIndex();
      if (in.readInt() != ERR_OP_ILLEGAL) {
        return;
      }
      skipOpaque(in); // tag
      if (in.readInt() == 3 && skipSuccess(SEQUENCE, in) && skipSuccess(PUTFH, in)) {
        int resultAt = in.readerIndex();
        if (in.readInt() == ILLEGAL && in.readInt() == ERR_OP_ILLEGAL) {
          in.setInt(statusAt, ERR_NOTSUPP)
              .setInt(resultAt, GET_DIR_DELEGATION)
              .setInt(resultAt + Integer.BYTES, ERR_NOTSUPP);
        }
      }
    } catch (IndexOutOfBoundsException | IllegalArgumentException truncated) {
      // It is some other reply.
    }
  }

  /** The id of the call that a message responds to; empty for a callback. */
  static OptionalInt xid(ByteBuf message) {
    int start = message.readerIndex();
    return message.readableBytes() >= 8 && message.getInt(start + 4) == RPC_REPLY
        ? OptionalInt.of(message.getInt(start))
        : OptionalInt.empty();
  }

  /** Whether its status can stem from a system call, and not from the protocol's own state. */
  static boolean reportsSystemError(ByteBuf in) {
    try {
      int status = skipRpcHeader(in) ? in.readInt() : OK;
      return status != OK && (status < ERR_BADHANDLE || status == ERR_SERVERFAULT);
    } catch (IndexOutOfBoundsException | IllegalArgumentException truncated) {
      return true;
    }
  }

  /** The buffer's index of the write verifier of a successful WRITE or COMMIT. */
  static OptionalInt verifierIndex(ByteBuf in) {
    try {
      if (!skipRpcHeader(in)) {
        return OptionalInt.empty();
      }
      skipOpaque(in.skipBytes(4)); // status and tag
      for (int left = in.readInt(); left > 0; left--) {
        int operation = in.readInt();
        if (in.readInt() != OK || !skipResult(operation, in)) {
          break;
        }
        if (operation == WRITE || operation == COMMIT) {
          return OptionalInt.of(in.readerIndex() - Long.BYTES);
        }
      }
      return OptionalInt.empty();
    } catch (IndexOutOfBoundsException | IllegalArgumentException truncated) {
      return OptionalInt.empty();
    }
  }

  private static boolean skipSuccess(int operation, ByteBuf in) {
    return in.readInt() == operation && in.readInt() == OK && skipResult(operation, in);
  }

  /** False for a callback, a rejected call and the NULL procedure. */
  private static boolean skipRpcHeader(ByteBuf in) {
    in.skipBytes(4); // xid
    if (in.readInt() != RPC_REPLY || in.readInt() != OK) {
      return false;
    }
    skipOpaque(in.skipBytes(4)); // verifier
    return in.readInt() == OK && in.isReadable();
  }

  private static Kind compound(ByteBuf in) {
    skipOpaque(in.skipBytes(4)); // status and tag
    for (int left = in.readInt(); left > 0; left--) {
      int operation = in.readInt();
      int status = in.readInt();
      if (status != OK) {
        return operation == COMMIT && (status == ERR_IO || status == ERR_NOSPC)
            ? Kind.COMMIT_FAILED
            : Kind.ORDINARY;
      }
      boolean ordinary =
          switch (operation) {
            case SETATTR -> false;
            case CREATE -> setsOnlyMode(in.skipBytes(CHANGE_INFO_BYTES));
            case OPEN ->
                setsOnlyMode(in.skipBytes(STATE_ID_BYTES + CHANGE_INFO_BYTES + 4))
                    && skipDelegation(in);
            // Linux puts READ, READDIR and most other operations last.
            default -> left == 1 || skipResult(operation, in);
          };
      if (!ordinary) {
        return Kind.SETS_ATTRIBUTES;
      }
    }
    return Kind.ORDINARY;
  }

  /** A new file gets its mode in the directory operation, which the file system syncs. */
  private static boolean setsOnlyMode(ByteBuf bitmap) {
    int words = bitmap.readInt();
    for (int word = 0; word < words; word++) {
      int allowed =
          word == ATTRIBUTE_MODE / Integer.SIZE ? 1 << (ATTRIBUTE_MODE % Integer.SIZE) : 0;
      if ((bitmap.readInt() & ~allowed) != 0) {
        return false;
      }
    }
    return true;
  }

  /** False for a granted one, which the server's configuration excludes. */
  private static boolean skipDelegation(ByteBuf in) {
    int type = in.readInt();
    if (type != DELEGATE_NONE_EXT) {
      return type == DELEGATE_NONE;
    }
    int why = in.readInt();
    in.skipBytes(why == WHY_CONTENTION || why == WHY_RESOURCE ? 4 : 0);
    return true;
  }

  /** False if its length is unknown. */
  private static boolean skipResult(int operation, ByteBuf in) {
    switch (operation) {
      case LOOKUP, LOOKUPP, PUTFH, PUTROOTFH, RESTOREFH, SAVEFH -> {}
      case ACCESS, COMMIT -> in.skipBytes(8);
      case WRITE -> in.skipBytes(16);
      case SEQUENCE -> in.skipBytes(36);
      case CLOSE, OPEN_DOWNGRADE -> in.skipBytes(STATE_ID_BYTES);
      case LINK -> in.skipBytes(CHANGE_INFO_BYTES);
      case GETFH -> skipOpaque(in);
      case GETATTR -> skipOpaque(in.skipBytes(Integer.BYTES * in.readInt()));
      default -> {
        return false;
      }
    }
    return true;
  }

  static void skipOpaque(ByteBuf in) {
    in.skipBytes((in.readInt() + 3) & ~3);
  }
}
