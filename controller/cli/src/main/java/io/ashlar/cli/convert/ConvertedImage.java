package io.ashlar.cli.convert;

import static io.ashlar.model.Invariants.require;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ashlar.cli.support.Failure;
import io.ashlar.image.ImageContainer;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A qcow2 or VMDK file, converted by {@code qemu-img} to a temporary sparse raw file. An image can
 * name other files, whose content would be uploaded, so only those in its own directory are read.
 */
public final class ConvertedImage implements AutoCloseable {
  private static final Map<ImageContainer, String> FORMATS =
      Map.of(ImageContainer.QCOW2, "qcow2", ImageContainer.VMDK, "vmdk");
  private static final int HEADER_BYTES = 512;
  private static final int QCOW2_VERSION_OFFSET = 4;
  private static final int QCOW2_FEATURES_OFFSET = 72;
  private static final long QCOW2_EXTERNAL_DATA_FILE = 1 << 2;

  private final Path directory;

  private ConvertedImage(Path directory) {
    this.directory = directory;
  }

  /** The name that {@code qemu-img} has for the file's format, if it is one that is converted. */
  public static Optional<String> formatOf(Path file) throws IOException {
    if (!Files.isRegularFile(file)) {
      return Optional.empty();
    }
    try (InputStream in = Files.newInputStream(file)) {
      return ImageContainer.detect(in.readNBytes(HEADER_BYTES), 0).map(FORMATS::get);
    }
  }

  public static ConvertedImage of(Path file, String format)
      throws Failure, IOException, InterruptedException {
    if (format.equals("qcow2")) {
      requireNoDataFile(file);
    }
    String source = file.toRealPath().toString();
    ConvertedImage image =
        new ConvertedImage(Files.createTempDirectory(temporaryRoot(), "ashlar-import"));
    try {
      QemuImg tool = new QemuImg(image.directory);
      JsonNode info =
          new ObjectMapper()
              .readTree(tool.run("info", "--output=json", "-f", format, source).toFile());
      requireSelfContained(file, info);
      new TruncationCheck(tool, format).requireComplete(Path.of(source), info);
      var _ = tool.run("convert", "-f", format, "-O", "raw", source, image.raw().toString());
      return image;
    } catch (Failure | IOException | InterruptedException | RuntimeException failed) {
      image.close();
      throw failed;
    }
  }

  /** Without the fix for CVE-2024-4467, even {@code qemu-img info} opens the data file. */
  private static void requireNoDataFile(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      ByteBuffer header = ByteBuffer.wrap(Arrays.copyOf(in.readNBytes(HEADER_BYTES), HEADER_BYTES));
      require(
          header.getInt(QCOW2_VERSION_OFFSET) < 3
              || (header.getLong(QCOW2_FEATURES_OFFSET) & QCOW2_EXTERNAL_DATA_FILE) == 0,
          "%s depends on the file that holds its data. If you trust that, merge them with `qemu-img"
              + " convert -O raw`, and import the result",
          file);
    }
  }

  /** Not /tmp, which is often in memory. */
  private static Path temporaryRoot() {
    return Path.of(
            Optional.ofNullable(System.getenv("TMPDIR"))
                .filter(it -> !it.isEmpty())
                .orElse("/var/tmp"))
        .toAbsolutePath();
  }

  public Path raw() {
    return directory.resolve("disk.raw");
  }

  private static void requireSelfContained(Path file, JsonNode info) throws IOException {
    JsonNode details = info.at("/format-specific/data");
    require(
        !info.has("backing-filename") && !details.has("data-file"),
        "%s depends on the file %s. If you trust that, merge them with `qemu-img convert -O raw`,"
            + " and import the result",
        file,
        info.path("backing-filename").asText(details.path("data-file").asText()));
    Path home = file.toRealPath().getParent();
    for (JsonNode extent : details.path("extents")) {
      Path part = Path.of(extent.path("filename").asText());
      require(
          part.isAbsolute()
              && Files.isRegularFile(part)
              && home.equals(part.toRealPath().getParent()),
          "%s has an extent outside its directory: %s",
          file,
          part);
    }
  }

  @Override
  public void close() throws IOException {
    for (String name : List.of("disk.raw", "output", "errors")) {
      Files.deleteIfExists(directory.resolve(name));
    }
    Files.delete(directory);
  }
}
