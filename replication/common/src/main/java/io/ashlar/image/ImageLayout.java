package io.ashlar.image;

import static io.ashlar.model.Invariants.require;

import java.util.Optional;

/**
 * The partition table or file system at the start of a raw image, and the logical sector size that
 * its volume should have.
 *
 * @param description for messages
 * @param fileSystem ext4 or xfs; empty for anything else
 * @param sectorBytes 512 or 4096
 * @param required the image is unusable with the other sector size
 * @param declaredBytes the size that the content states; 0 if it states none
 */
public record ImageLayout(
    String description, String fileSystem, int sectorBytes, boolean required, long declaredBytes) {
  private static final int SMALL = 512;
  private static final int LARGE = 4096;
  private static final int MBR_ENTRIES = 446;
  private static final int MBR_ENTRY_BYTES = 16;
  private static final int MBR_SIGNATURE = 510;
  private static final int MBR_PROTECTIVE = 0xee;
  private static final int LUKS2_HEADER_BYTES = 16 << 10;

  /**
   * @param head the start of the image; 64 KiB are enough
   */
  public static Optional<ImageLayout> detect(byte[] head, long imageBytes) {
    ImageBytes bytes = new ImageBytes(head);
    return gpt(bytes)
        .or(() -> fileSystem(bytes))
        .or(() -> mbr(bytes, imageBytes))
        .or(() -> other(bytes));
  }

  /**
   * Refuses choices with which the volume could never be used.
   *
   * @param sectorSize as the user chose it, if at all
   * @param wantedFileSystem empty for a raw block volume
   */
  public void requireCompatible(Optional<String> sectorSize, String wantedFileSystem) {
    require(
        wantedFileSystem.isEmpty() || wantedFileSystem.equals(fileSystem),
        "the image holds %s, which cannot be mounted as %s: choose the file system %s",
        description,
        wantedFileSystem,
        fileSystem.isEmpty() ? "none" : fileSystem);
    String other = String.valueOf(sectorBytes == SMALL ? LARGE : SMALL);
    require(
        !required || !sectorSize.equals(Optional.of(other)),
        "the image holds %s, which is unusable with sector-size=%s: omit that parameter, or set it"
            + " to %s",
        description,
        other,
        sectorBytes);
  }

  /** The header is in the second sector. */
  private static Optional<ImageLayout> gpt(ImageBytes bytes) {
    for (int sector : new int[] {SMALL, LARGE}) {
      if (bytes.hasHex(MBR_SIGNATURE, "55aa") && bytes.hasText(sector, "EFI PART")) {
        return Optional.of(
            new ImageLayout(
                "a GPT for " + sector + "-byte sectors",
                "",
                sector,
                true,
                DeclaredSize.gpt(bytes, sector)));
      }
    }
    return Optional.empty();
  }

  private static Optional<ImageLayout> fileSystem(ImageBytes bytes) {
    if (bytes.hasText(0, "XFSB")) {
      return withUnit("XFS", "xfs", bytes.bigEndian(102, 2), "sectors", DeclaredSize.xfs(bytes));
    }
    if (bytes.hasText(3, "NTFS    ")) {
      return withUnit("NTFS", "", bytes.littleEndian(11, 2), "sectors", DeclaredSize.ntfs(bytes));
    }
    if (bytes.hasText(3, "EXFAT   ")) {
      return withUnit("exFAT", "", 1L << bytes.at(108), "sectors", DeclaredSize.exFat(bytes));
    }
    if (bytes.hasText(54, "FAT1") || bytes.hasText(82, "FAT32")) {
      return withUnit("FAT", "", bytes.littleEndian(11, 2), "sectors", DeclaredSize.fat(bytes));
    }
    // The magic number of ext2, ext3 and ext4 has only two bytes, so the revision must fit too.
    long blockShift = bytes.littleEndian(1048, 4);
    return bytes.hasHex(1080, "53ef") && blockShift <= 6 && bytes.littleEndian(1100, 4) <= 1
        ? withUnit(
            "ext4",
            "ext4",
            1024L << blockShift,
            "blocks",
            DeclaredSize.ext(bytes, 1024L << blockShift))
        : Optional.empty();
  }

  /** Linux mounts a file system only if its smallest unit of I/O is at least a sector. */
  private static Optional<ImageLayout> withUnit(
      String name, String fileSystem, long unitBytes, String unit, long declaredBytes) {
    boolean small = unitBytes < LARGE;
    return Optional.of(
            new ImageLayout(
                "%s with %d-byte %s".formatted(name, unitBytes, unit),
                fileSystem,
                small ? SMALL : LARGE,
                small,
                declaredBytes))
        .filter(_ -> unitBytes >= SMALL && Long.bitCount(unitBytes) == 1);
  }

  /**
   * An MBR does not state its sector size. It is 512 if the partitions would not fit otherwise, and
   * else inferred from the first partition, which partitioning tools start at 1 MiB.
   */
  private static Optional<ImageLayout> mbr(ImageBytes bytes, long imageBytes) {
    long first = Long.MAX_VALUE;
    long end = 0;
    for (int entry = MBR_ENTRIES; entry < MBR_SIGNATURE; entry += MBR_ENTRY_BYTES) {
      int type = bytes.at(entry + 4);
      if ((bytes.at(entry) & 0x7f) != 0 || type == MBR_PROTECTIVE) {
        return Optional.empty();
      }
      if (type != 0) {
        long start = bytes.littleEndian(entry + 8, 4);
        first = Math.min(first, start);
        end = Math.max(end, start + bytes.littleEndian(entry + 12, 4));
      }
    }
    if (!bytes.hasHex(MBR_SIGNATURE, "55aa") || end == 0) {
      return Optional.empty();
    }
    if (end * LARGE > imageBytes) {
      return Optional.of(
          new ImageLayout("an MBR for 512-byte sectors", "", SMALL, true, end * SMALL));
    }
    int sector = first * LARGE == 1 << 20 ? LARGE : SMALL;
    return Optional.of(
        new ImageLayout(
            "an MBR, probably for " + sector + "-byte sectors", "", sector, false, end * sector));
  }

  /** LVM and LUKS hide their file systems, and every file system works with 512-byte sectors. */
  private static Optional<ImageLayout> other(ImageBytes bytes) {
    if (bytes.hasText(SMALL, "LABELONE")) {
      return Optional.of(
          new ImageLayout("an LVM physical volume", "", SMALL, false, DeclaredSize.lvm(bytes)));
    }
    if (bytes.hasHex(0, "4c554b53babe")) {
      boolean large = bytes.text(LUKS2_HEADER_BYTES).contains("\"sector_size\":4096");
      return Optional.of(new ImageLayout("a LUKS container", "", large ? LARGE : SMALL, false, 0));
    }
    return bytes.hasText(32769, "CD001")
        ? withUnit("ISO 9660", "", 2048, "blocks", DeclaredSize.iso(bytes))
        : Optional.empty();
  }
}
