package io.ashlar.image;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.Arrays;
import java.util.HexFormat;

/** Reads the fields of untrusted headers. Everything beyond the end reads as zero. */
final class ImageBytes {
  private final byte[] bytes;

  ImageBytes(byte[] bytes) {
    this.bytes = bytes;
  }

  boolean hasText(int offset, String text) {
    return has(offset, text.getBytes(ISO_8859_1));
  }

  boolean hasHex(int offset, String hex) {
    return has(offset, HexFormat.of().parseHex(hex));
  }

  private boolean has(int offset, byte[] magic) {
    return offset + magic.length <= bytes.length
        && Arrays.equals(bytes, offset, offset + magic.length, magic, 0, magic.length);
  }

  int at(int offset) {
    return offset < bytes.length ? Byte.toUnsignedInt(bytes[offset]) : 0;
  }

  long bigEndian(int offset, int length) {
    long value = 0;
    for (int i = 0; i < length; i++) {
      value = (value << Byte.SIZE) | at(offset + i);
    }
    return value;
  }

  long littleEndian(int offset, int length) {
    return Long.reverseBytes(bigEndian(offset, length)) >>> (Long.SIZE - Byte.SIZE * length);
  }

  String text(int lengthMax) {
    return new String(bytes, 0, Math.min(lengthMax, bytes.length), ISO_8859_1);
  }
}
