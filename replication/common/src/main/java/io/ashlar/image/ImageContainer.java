package io.ashlar.image;

import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** File formats that wrap a disk image. Imported byte for byte, they make a useless volume. */
public enum ImageContainer {
  GZIP("gzip", "gzip -dc %s > disk.raw", it -> it.hasHex(0, "1f8b08")),
  XZ("xz", "xz -dc %s > disk.raw", it -> it.hasHex(0, "fd377a585a00")),
  LZMA(
      "lzma",
      "xz --format=lzma -dc %s > disk.raw",
      it -> it.hasHex(0, "5d0000") && it.hasHex(10, "ffffff")),
  // pzstd begins with a skippable frame.
  ZSTD(
      "zstd", "zstd -dc %s > disk.raw", it -> it.hasHex(0, "28b52ffd") || it.hasHex(0, "502a4d18")),
  BZIP2("bzip2", "bzip2 -dc %s > disk.raw", it -> it.hasText(0, "BZh") && it.hasText(4, "1AY&SY")),
  LZ4("lz4", "lz4 -dc %s > disk.raw", it -> it.hasHex(0, "04224d18") || it.hasHex(0, "02214c18")),
  LZIP("lzip", "lzip -dc %s > disk.raw", it -> it.hasText(0, "LZIP\1")),
  LZOP("lzop", "lzop -dc %s > disk.raw", it -> it.hasHex(0, "894c5a4f000d0a1a0a")),
  COMPRESS("compress (.Z)", "gzip -dc %s > disk.raw", it -> it.hasHex(0, "1f9d90")),
  ZIP("zip", "unzip %s", it -> it.hasText(0, "PK\3\4")),
  SEVEN_ZIP("7z", "7z x %s", it -> it.hasHex(0, "377abcaf271c")),
  RAR("RAR", "unrar x %s", it -> it.hasHex(0, "526172211a07")),
  TAR("tar or OVA", "tar -xf %s", it -> it.hasText(257, "ustar\0") || it.hasText(257, "ustar ")),
  QCOW2("qcow2", "qemu-img convert -O raw %s disk.raw", it -> it.hasHex(0, "514649fb")),
  QED("QED", "qemu-img convert -f qed -O raw %s disk.raw", it -> it.hasText(0, "QED\0")),
  VMDK(
      "VMDK",
      "qemu-img convert -f vmdk -O raw %s disk.raw",
      it ->
          it.hasText(0, "KDMV") || it.hasText(0, "COWD") || it.hasText(0, "# Disk DescriptorFile")),
  VHD("VHD", "qemu-img convert -f vpc -O raw %s disk.raw", it -> it.hasText(0, "conectix")),
  VHDX("VHDX", "qemu-img convert -f vhdx -O raw %s disk.raw", it -> it.hasText(0, "vhdxfile")),
  VDI("VDI", "qemu-img convert -f vdi -O raw %s disk.raw", it -> it.hasHex(64, "7f10dabe")),
  PARALLELS(
      "Parallels",
      "qemu-img convert -f parallels -O raw %s disk.raw",
      it -> it.hasText(0, "WithoutFreeSpace") || it.hasText(0, "WithouFreSpacExt")),
  VMA("Proxmox VMA", "vma extract %s disks", it -> it.hasText(0, "VMA\0")),
  ANDROID_SPARSE("Android sparse", "simg2img %s disk.raw", it -> it.hasHex(0, "3aff26ed")),
  PARTCLONE(
      "Partclone",
      "partclone.restore --restore_raw_file -s %s -o disk.raw",
      it -> it.hasText(0, "partclone-image"));

  /** A fixed VHD is a raw image followed by a footer of this size. */
  public static final int FOOTER_BYTES = 512;

  private static final int FOOTER_DISK_SIZE = 48;

  private final String title;
  private final String command;

  @SuppressWarnings("ImmutableEnumChecker") // The predicates have no state.
  private final Predicate<ImageBytes> header;

  ImageContainer(String title, String command, Predicate<ImageBytes> header) {
    this.title = title;
    this.command = command;
    this.header = header;
  }

  /** The container that a part of an image reveals, given the part's offset in the image. */
  public static Optional<ImageContainer> detect(byte[] part, long offset) {
    ImageBytes bytes = new ImageBytes(part);
    for (int at = 0; at < part.length; at += FOOTER_BYTES) {
      // The footer states its own offset, unlike that of a VHD file inside a file system.
      if (bytes.hasText(at, "conectix")
          && bytes.bigEndian(at + FOOTER_DISK_SIZE, Long.BYTES) == offset + at) {
        return Optional.of(VHD);
      }
    }
    return Stream.of(values()).filter(it -> offset == 0 && it.header.test(bytes)).findFirst();
  }

  /** Names the format, and the command that unpacks this file. */
  public String refusal(String file) {
    String word = file.matches("[-\\w./+,:@]+") ? file : "'" + file.replace("'", "'\\''") + "'";
    return "the image is in %s format, not raw. Unpack it with `%s` and import the result"
        .formatted(title, command.formatted(word));
  }
}
