package io.ashlar.cli;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.cli.CannedCommands.Result;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What an import makes of its image before and while it uploads. */
final class VolumeImportTest {
  private static final String OK = "200 {'volumeId':'v'}";

  @TempDir Path folder;

  private Result fromFile(byte[] image, String options) throws IOException {
    Path file = Files.write(folder.resolve("disk.img"), image);
    return CannedCommands.run(folder, "volume import v " + file + options, OK);
  }

  private Result fromPipe(byte[] image, String options) throws IOException {
    InputStream original = System.in;
    System.setIn(new ByteArrayInputStream(image));
    try {
      return CannedCommands.run(folder, "volume import v -" + options, OK);
    } finally {
      System.setIn(original);
    }
  }

  private static byte[] gzip() throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (GZIPOutputStream out = new GZIPOutputStream(bytes)) {
      out.write(xfs());
    }
    return bytes.toByteArray();
  }

  private static byte[] xfs() {
    return ByteBuffer.allocate(4096)
        .put("XFSB".getBytes(US_ASCII))
        .putShort(102, (short) 512)
        .array();
  }

  private static void assertRefusedAtOnce(Result result, String... words) {
    assertThat(result.exitCode()).isEqualTo(2);
    assertThat(result.error()).contains(words);
    assertThat(result.requests()).isEmpty();
  }

  @Test
  void aContainerIsRefusedBeforeAVolumeExists() throws IOException {
    assertRefusedAtOnce(fromFile(gzip(), ""), "gzip -dc " + folder, "--verbatim");
    assertRefusedAtOnce(fromPipe(gzip(), ""), "gzip -dc FILE");
  }

  @Test
  void verbatimImportsAContainer() throws IOException {
    Result result = fromFile(gzip(), " --verbatim");
    assertThat(result.exitCode()).isZero();
    assertThat(result.requests()).contains("PUT /api/v1/imports/v/data/0?verbatim=true HTTP/1.1");
  }

  private Path qemuImg(String name, String... options) throws Exception {
    Path image = folder.resolve(name);
    Process process =
        new ProcessBuilder(
                Stream.of(Stream.of("qemu-img"), Stream.of(options), Stream.of(image.toString()))
                    .flatMap(it -> it)
                    .toList())
            .inheritIO()
            .start();
    assertThat(process.waitFor()).isZero();
    return image;
  }

  private Path converted(String name, String... options) throws Exception {
    Path raw = Files.write(folder.resolve("source.raw"), xfs());
    return qemuImg(
        name,
        Stream.of(Stream.of("convert", "-f", "raw"), Stream.of(options), Stream.of(raw.toString()))
            .flatMap(it -> it)
            .toArray(String[]::new));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "-O qcow2",
        "-O qcow2 -c",
        "-O vmdk",
        "-O vmdk -o subformat=streamOptimized",
        "-O vmdk -o subformat=monolithicFlat"
      })
  void virtualDisksAreConverted(String options) throws Exception {
    Result result =
        CannedCommands.run(
            folder,
            "volume import v "
                + converted("disk", options.split(" "))
                + " --claim vms/disk --shared",
            OK);
    assertThat(result.exitCode()).as(result.error()).isZero();
    assertThat(result.bodies().getFirst())
        .contains(
            "\"sizeBytes\":4096",
            "\"claim\":\"vms/disk\"",
            "\"shared\":true",
            "\"ashlar.io/sector-size\":\"512\"");
    assertThat(result.bodies().get(1)).startsWith("XFSB");
  }

  @Test
  void anImageCannotUploadOtherFiles() throws Exception {
    Path other =
        Files.write(Files.createDirectory(folder.resolve("private")).resolve("other"), xfs());
    Path overlay =
        qemuImg("overlay", "create", "-q", "-f", "qcow2", "-F", "raw", "-b", other.toString());
    assertRefusedAtOnce(
        CannedCommands.run(folder, "volume import v " + overlay, OK),
        "depends on the file " + other);

    Path split =
        converted("split.qcow2", "-O", "qcow2", "-o", "data_file=" + folder.resolve("data"));
    assertRefusedAtOnce(
        CannedCommands.run(folder, "volume import v " + split, OK), "the file that holds its data");

    Path descriptor = converted("disk.vmdk", "-O", "vmdk", "-o", "subformat=monolithicFlat");
    Files.writeString(
        descriptor, Files.readString(descriptor).replace("disk-flat.vmdk", other.toString()));
    assertRefusedAtOnce(
        CannedCommands.run(folder, "volume import v " + descriptor, OK), "outside its directory");
  }

  @Test
  void aFixedVhdIsKnownByItsFooter() throws IOException {
    int size = 1 << 20;
    byte[] vhd =
        ByteBuffer.allocate(size + 512)
            .put(size, "conectix".getBytes(US_ASCII))
            .putLong(size + 48, size)
            .array();
    assertRefusedAtOnce(fromFile(vhd, ""), "VHD", "qemu-img convert -f vpc");
    Result piped = fromPipe(vhd, " --size " + vhd.length);
    assertThat(piped.error()).contains("VHD", "Delete it");
    assertThat(piped.requests()).noneMatch(it -> it.contains("finish"));
  }

  @Test
  void theSectorSizeFollowsTheImage() throws IOException {
    assertThat(fromFile(xfs(), " --file-system xfs").bodies().getFirst())
        .contains("\"ashlar.io/sector-size\":\"512\"");
    assertThat(fromPipe(xfs(), " --size 4096").bodies().getFirst())
        .contains("\"ashlar.io/sector-size\":\"512\"");
  }

  @Test
  void choicesThatCouldNeverMountAreRefused() throws IOException {
    assertRefusedAtOnce(fromFile(xfs(), " sector-size=4096"), "XFS with 512-byte sectors");
    assertRefusedAtOnce(fromFile(xfs(), " --file-system ext4"), "cannot be mounted as ext4");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "qcow2",
        "qcow2 -c",
        "qcow2 -o cluster_size=4k",
        "vmdk",
        "vmdk -o subformat=streamOptimized",
        "vmdk -o subformat=monolithicFlat",
        "vmdk -o subformat=twoGbMaxExtentSparse"
      })
  void aVirtualDiskThatIsCutOffIsRefused(String format) throws Exception {
    byte[] data = new byte[3 << 20];
    new Random(1).nextBytes(data);
    Path raw = Files.write(folder.resolve("source.raw"), data);
    Path image = qemuImg("disk.vmdk", ("convert -f raw -O " + format + " " + raw).split(" "));
    Path holder =
        Stream.of("disk-flat.vmdk", "disk-s001.vmdk", "disk.vmdk")
            .map(folder::resolve)
            .filter(Files::exists)
            .findFirst()
            .orElseThrow();
    assertThat(CannedCommands.run(folder, "volume import v " + image, OK).exitCode()).isZero();
    byte[] complete = Files.readAllBytes(holder);
    int end = complete.length;
    while (complete[end - 1] == 0) {
      end--;
    }
    for (int length : new int[] {end - 1000, end / 2, 20_000}) {
      Files.write(holder, Arrays.copyOf(complete, length));
      Result result = CannedCommands.run(folder, "volume import v " + image, OK);
      assertThat(result.exitCode()).as("%s of %s bytes", length, end).isNotZero();
      assertThat(result.requests()).isEmpty();
    }
  }

  @Test
  void aRawImageThatIsShorterThanItsFileSystemIsRefused() throws IOException {
    byte[] half = ByteBuffer.wrap(xfs()).putInt(4, 4096).putLong(8, 2).array();
    assertRefusedAtOnce(fromFile(half, " --size 1M"), "incomplete", "8192 bytes", "--verbatim");
    assertRefusedAtOnce(fromPipe(half, " --size 4096"), "incomplete");
    assertThat(fromFile(half, " --verbatim").exitCode()).isZero();
  }
}
