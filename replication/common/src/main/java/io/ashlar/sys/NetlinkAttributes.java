package io.ashlar.sys;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/** Netlink attributes: u16 length, u16 type, and a value padded to four bytes (netlink(7)). */
public final class NetlinkAttributes {
  private static final int HEADER_BYTES = 4;
  private static final int NESTED = 0x8000;
  private static final int TYPE_MASK = 0x3fff;

  private final ByteArrayOutputStream encoded = new ByteArrayOutputStream();

  public NetlinkAttributes u32(int type, int value) {
    return add(type, buffer(Integer.BYTES).putInt(value).array());
  }

  public NetlinkAttributes u64(int type, long value) {
    return add(type, buffer(Long.BYTES).putLong(value).array());
  }

  public NetlinkAttributes string(int type, String value) {
    return add(type, (value + '\0').getBytes(StandardCharsets.UTF_8));
  }

  public NetlinkAttributes nested(int type, NetlinkAttributes value) {
    return add(type | NESTED, value.bytes());
  }

  private NetlinkAttributes add(int type, byte[] value) {
    int length = HEADER_BYTES + value.length;
    encoded.writeBytes(
        buffer(padded(length)).putShort((short) length).putShort((short) type).put(value).array());
    return this;
  }

  byte[] bytes() {
    return encoded.toByteArray();
  }

  /** The value of the first attribute of this type. The search ends at a malformed attribute. */
  static Optional<ByteBuffer> find(byte[] attributes, int type) {
    ByteBuffer all = ByteBuffer.wrap(attributes).order(ByteOrder.nativeOrder());
    int at = 0;
    while (at + HEADER_BYTES <= attributes.length) {
      int length = Short.toUnsignedInt(all.getShort(at));
      if (length < HEADER_BYTES || at + length > attributes.length) {
        break;
      }
      if ((all.getShort(at + Short.BYTES) & TYPE_MASK) == type) {
        return Optional.of(all.slice(at + HEADER_BYTES, length - HEADER_BYTES).order(all.order()));
      }
      at += padded(length);
    }
    return Optional.empty();
  }

  private static int padded(int length) {
    return (length + 3) & ~3;
  }

  private static ByteBuffer buffer(int lengthBytes) {
    return ByteBuffer.allocate(lengthBytes).order(ByteOrder.nativeOrder());
  }
}
