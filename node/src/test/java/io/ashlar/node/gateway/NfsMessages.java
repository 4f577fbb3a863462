package io.ashlar.node.gateway;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;

/** RPC records as the Linux client and Ganesha send them in NFS 4.1. */
final class NfsMessages {
  static final long VERIFIER = 0x1234_5678_0000_0000L;

  private static final int ERR_NOSPC = 28;

  private NfsMessages() {}

  private static ByteBuf call(int xid, int file, int slot) {
    return Unpooled.buffer()
        .writeBytes(Unpooled.copyInt(xid, 0, 2, 100_003, 4, 1))
        .writeBytes(
            Unpooled.copyInt(1, 24, 0, 1, 0x6e000000, 0, 0, 0, 0, 0)) // AUTH_SYS, no verifier
        .writeBytes(Unpooled.copyInt(0, 1, 3)) // tag, minor version, operations
        .writeBytes(Unpooled.copyInt(NfsReply.SEQUENCE, 7, 7, 7, 7, xid, slot, 63, 1))
        .writeBytes(Unpooled.copyInt(NfsReply.PUTFH, 5, file, 0));
  }

  static ByteBuf write(int xid, int file, int slot, boolean stable, int bytes) {
    return record(
        call(xid, file, slot)
            .writeBytes(Unpooled.copyInt(NfsReply.WRITE, 1, 9, 9, 9, 0, 0, stable ? 2 : 0, bytes))
            .writeZero(bytes));
  }

  static ByteBuf commit(int xid, int file) {
    return record(call(xid, file, 0).writeBytes(Unpooled.copyInt(NfsReply.COMMIT, 0, 0, 0)));
  }

  private static ByteBuf reply(int xid, int operation, int status) {
    return Unpooled.buffer()
        .writeBytes(Unpooled.copyInt(xid, 1, 0, 0, 0, 0, status, 0, 3))
        .writeBytes(Unpooled.copyInt(NfsReply.SEQUENCE, 0, 7, 7, 7, 7, xid, 0, 63, 63, 0))
        .writeBytes(Unpooled.copyInt(NfsReply.PUTFH, 0, operation, status));
  }

  /** It ends with the verifier. */
  static ByteBuf success(int xid, int operation) {
    return record(
        reply(xid, operation, 0)
            .writeZero(operation == NfsReply.WRITE ? 8 : 0)
            .writeLong(VERIFIER));
  }

  static ByteBuf failure(int xid, int operation) {
    return record(reply(xid, operation, ERR_NOSPC));
  }

  private static ByteBuf record(ByteBuf message) {
    return Unpooled.buffer().writeInt(1 << 31 | message.readableBytes()).writeBytes(message);
  }
}
