package io.ashlar.cli;

import com.fasterxml.jackson.databind.JsonNode;
import io.ashlar.cli.Failures.Failure;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Writes a snapshot of a volume to a sparse file. */
@Command(
    name = "export",
    mixinStandardHelpOptions = true,
    description = {
      "Writes a volume to a sparse raw image, decrypted. The volume may be in use.",
      "Example: ashlar volume export shop/data data.raw"
    })
final class VolumeExport extends Verb {
  private static final int PAGE_BYTES = 4096;
  private static final ByteBuffer ZEROS = ByteBuffer.allocate(PAGE_BYTES);

  @Parameters(index = "0", paramLabel = "VOLUME", description = "Its name, id or NAMESPACE/CLAIM.")
  private String volume;

  @Parameters(index = "1", paramLabel = "FILE", description = "The image to create.")
  private Path file;

  @Option(
      names = "--snapshot",
      paramLabel = "SNAPSHOT",
      description = "Export this snapshot of the volume. Default: a temporary one.")
  private String snapshot;

  @Option(
      names = "--key-secret",
      paramLabel = "NAME",
      description =
          "Secret in Ashlar's namespace with the wrapping key. Default: the cluster key or key"
              + " file.")
  private String keySecret;

  @Override
  void run(Api api) throws Failure, InterruptedException {
    if (Files.exists(file) || file.toString().equals("-")) {
      throw new Failure(
          Failures.NOT_DONE, file + " is not a new file", "Name a file that does not exist.");
    }
    JsonNode source =
        snapshot == null
            ? api.ask(
                "POST",
                "/snapshots",
                object().put("name", "export-" + UUID.randomUUID()).put("volume", volume))
            : existing(api);
    String path = "/snapshots/" + Api.part(source.path("id").asText());
    try {
      save(api, path, source.path("sizeBytes").asLong());
    } catch (IOException failed) {
      throw new Failure(
          Failures.NOT_DONE,
          "cannot write " + file + ": " + failed,
          "Check the directory and its free space.");
    } finally {
      if (snapshot == null) {
        var _ = api.ask("DELETE", path, null);
      }
    }
    out().println("volume " + volume + " is exported to " + file);
  }

  private JsonNode existing(Api api) throws Failure, InterruptedException {
    return api.all("/snapshots?volume=" + Api.part(volume), "id")
        .path("items")
        .valueStream()
        .filter(it -> JobVerb.is(it, "name", snapshot) || JobVerb.is(it, "id", snapshot))
        .findFirst()
        .orElseThrow(
            () ->
                new Failure(
                    Failures.NOT_FOUND,
                    "volume %s has no snapshot '%s'".formatted(volume, snapshot),
                    "See 'snapshot list'."));
  }

  /** The file gets its name only when it is complete. */
  private void save(Api api, String path, long sizeBytes)
      throws Failure, InterruptedException, IOException {
    Path partial =
        Files.createTempFile(
            file.toAbsolutePath().getParent(), file.getFileName() + ".", ".partial");
    try (RandomAccessFile image = new RandomAccessFile(partial.toFile(), "rw");
        ProgressLine progress = new ProgressLine(notes())) {
      image.setLength(sizeBytes);
      long offset = 0;
      while (offset < sizeBytes) {
        JsonNode page =
            api.ask(
                "POST",
                path + "/export",
                object().put("offset", offset).put("keySecret", keySecret));
        for (JsonNode extent : page.path("extents")) {
          writeSparse(image, extent.path("offset").asLong(), extent.path("data").binaryValue());
        }
        offset = page.path("next").asLong();
        progress.transfer("exporting", offset, sizeBytes);
      }
      image.getFD().sync();
      Files.move(partial, file);
    } finally {
      Files.deleteIfExists(partial);
    }
  }

  private static void writeSparse(RandomAccessFile image, long offset, byte[] data)
      throws IOException {
    for (int at = 0; at < data.length; at += PAGE_BYTES) {
      if (!ByteBuffer.wrap(data, at, PAGE_BYTES).equals(ZEROS)) {
        image.seek(offset + at);
        image.write(data, at, PAGE_BYTES);
      }
    }
  }
}
