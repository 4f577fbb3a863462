package io.ashlar.image;

import static io.ashlar.model.Invariants.require;

/**
 * Finds truncated raw images by the size that their partition table or file system states. Pure.
 */
public final class DeclaredSize {
  private static final int SECTOR = 512;
  private static final int EXT_64BIT = 0x80;
  private static final int BTRFS = 64 << 10;
  private static final int ISO = 32 << 10;

  private DeclaredSize() {}

  /**
   * @param head the start of the image; 128 KiB are enough
   * @param override how the caller's user turns this check off
   */
  public static void requireComplete(byte[] head, long imageBytes, String override) {
    long declared = of(head, imageBytes);
    require(
        declared <= imageBytes,
        "the image is incomplete: its partition table or file system spans %s bytes, but it has"
            + " only %s. Copy it again, or add %s to import these bytes as they are",
        declared,
        imageBytes,
        override);
  }

  /** 0 if the content does not say. */
  private static long of(byte[] head, long imageBytes) {
    ImageBytes bytes = new ImageBytes(head);
    return ImageLayout.detect(head, imageBytes)
        .map(ImageLayout::declaredBytes)
        .orElseGet(() -> withoutLayout(bytes));
  }

  private static long withoutLayout(ImageBytes bytes) {
    if (bytes.hasText(BTRFS + 64, "_BHRfS_M")) {
      return bytes.littleEndian(BTRFS + 209, 8); // of this device
    }
    return bytes.hasText(0, "hsqs") ? bytes.littleEndian(40, 8) : 0;
  }

  static long ext(ImageBytes bytes, long blockBytes) {
    long high = (bytes.at(1120) & EXT_64BIT) == 0 ? 0 : bytes.littleEndian(1360, 4);
    return product((high << Integer.SIZE) | bytes.littleEndian(1028, 4), blockBytes);
  }

  static long xfs(ImageBytes bytes) {
    return product(bytes.bigEndian(8, 8), bytes.bigEndian(4, 4));
  }

  static long ntfs(ImageBytes bytes) {
    return product(bytes.littleEndian(40, 8), bytes.littleEndian(11, 2));
  }

  static long exFat(ImageBytes bytes) {
    return product(bytes.littleEndian(72, 8), 1L << bytes.at(108));
  }

  static long fat(ImageBytes bytes) {
    long small = bytes.littleEndian(19, 2);
    return product(small == 0 ? bytes.littleEndian(32, 4) : small, bytes.littleEndian(11, 2));
  }

  /** The backup header is in the last sector. */
  static long gpt(ImageBytes bytes, int sectorBytes) {
    return product(bytes.littleEndian(sectorBytes + 32, 8) + 1, sectorBytes);
  }

  static long lvm(ImageBytes bytes) {
    return bytes.littleEndian(SECTOR + 64, 8);
  }

  static long iso(ImageBytes bytes) {
    return bytes.at(ISO) == 1
        ? product(bytes.littleEndian(ISO + 80, 4), bytes.littleEndian(ISO + 128, 2))
        : 0;
  }

  /** Saturates. */
  private static long product(long count, long unit) {
    return Math.unsignedMultiplyHigh(count, unit) != 0 || count * unit < 0
        ? Long.MAX_VALUE
        : count * unit;
  }
}
