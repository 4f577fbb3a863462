package io.ashlar.cli;

import static io.ashlar.model.Invariants.require;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ashlar.cli.Failures.Failure;
import io.ashlar.model.ByteSizes;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Streams a raw image into a new volume. */
@Command(
    name = "import",
    mixinStandardHelpOptions = true,
    description = {
      "Creates a volume from a raw image or block device. Zeros take no space.",
      "Example: ashlar volume import data disk.raw --file-system ext4 replicas=1"
    })
final class VolumeImport extends VolumeVerb {
  private static final int CHUNK_BYTES = 1 << 20;
  private static final byte[] QCOW_MAGIC = {'Q', 'F', 'I', (byte) 0xfb};

  @Parameters(index = "1", paramLabel = "FILE", description = "The image, or - for standard input.")
  private Path file;

  @Parameters(index = "2..*", paramLabel = "KEY=VALUE", description = "Volume parameters.")
  private Map<String, String> parameters = new TreeMap<>();

  @Option(
      names = "--size",
      paramLabel = "SIZE",
      description = "Default: the file's size. For standard input, the exact size of the image.")
  private String size;

  @Option(
      names = "--file-system",
      paramLabel = "ext4|xfs|none",
      description = "What the image holds. Default: none, a raw block volume.")
  private String fileSystem;

  @Option(
      names = "--key-secret",
      paramLabel = "NAME",
      description =
          "Secret in Ashlar's namespace with the wrapping key. Default: the cluster key or key"
              + " file.")
  private String keySecret;

  @Override
  JsonNode result(Api api, String volume) throws Failure, InterruptedException {
    try {
      if (file.toString().equals("-")) {
        return load(api, volume, System.in, 0);
      }
      try (FileChannel channel = FileChannel.open(file)) {
        return load(api, volume, Channels.newInputStream(channel), channel.size());
      }
    } catch (IOException failed) {
      throw new Failure(
          Failures.NOT_DONE,
          "cannot read " + file + ": " + failed,
          "Check the file. If the volume was created, delete it before you import again.");
    }
  }

  private JsonNode load(Api api, String volume, InputStream image, long fileBytes)
      throws Failure, InterruptedException, IOException {
    long sizeBytes = size == null ? fileBytes : ByteSizes.parse(size);
    require(sizeBytes > 0, "the size of the image is unknown or 0: give --size");
    require(sizeBytes >= fileBytes, "--size is less than the image's %s bytes", fileBytes);
    byte[] first = image.readNBytes(CHUNK_BYTES);
    require(
        !Arrays.equals(Arrays.copyOf(first, QCOW_MAGIC.length), QCOW_MAGIC),
        "this is a qcow2 image: convert it with 'qemu-img convert -O raw'");
    ObjectNode body =
        object()
            .put("name", volume)
            .put("token", UUID.randomUUID().toString())
            .put("sizeBytes", sizeBytes)
            .put("fileSystem", fileSystem)
            .put("keySecret", keySecret);
    putParameters(body, parameters);
    String id = api.ask("POST", "/imports", body).path("volumeId").asText();
    try {
      send(api, id, first, image, fileBytes > 0 ? fileBytes : sizeBytes);
    } catch (Failure failed) {
      throw new Failure(
          Failures.NOT_DONE,
          failed.getMessage(),
          "The incomplete volume cannot be attached. Delete it, and import again.");
    }
    var _ = api.ask("POST", "/imports/" + id + "/finish", null);
    return api.get(VolumeCommands.path(id));
  }

  private void send(Api api, String id, byte[] first, InputStream rest, long imageBytes)
      throws Failure, InterruptedException, IOException {
    byte[] zeros = new byte[CHUNK_BYTES];
    long offset = 0;
    try (ProgressLine progress = new ProgressLine(notes())) {
      for (byte[] chunk = first;
          chunk.length > 0 && offset <= imageBytes;
          chunk = rest.readNBytes(CHUNK_BYTES)) {
        api.restartTimeout(timeout());
        if (!Arrays.equals(chunk, 0, chunk.length, zeros, 0, chunk.length)) {
          // The volume's size is rounded up to a whole chunk.
          api.upload(
              "/imports/%s/data/%s".formatted(id, offset), Arrays.copyOf(chunk, CHUNK_BYTES));
        }
        offset += chunk.length;
        progress.transfer("importing", offset, imageBytes);
      }
    }
    // A pipe whose writer died just ends.
    if (offset != imageBytes) {
      throw new Failure(
          Failures.NOT_DONE,
          "read %d bytes of image, but expected %d".formatted(offset, imageBytes),
          "");
    }
  }
}
