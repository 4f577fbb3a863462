package io.ashlar.cli.command.volume;

import static io.ashlar.model.Invariants.require;
import static io.ashlar.model.VolumeParameter.SECTOR_SIZE;

import io.ashlar.cli.client.Api;
import io.ashlar.cli.client.generated.NewImport;
import io.ashlar.cli.client.generated.NewImportFileSystem;
import io.ashlar.cli.client.generated.Operations;
import io.ashlar.cli.client.generated.Volume;
import io.ashlar.cli.command.NamespaceScope;
import io.ashlar.cli.command.StandardStreams;
import io.ashlar.cli.command.VolumeParameters;
import io.ashlar.cli.convert.ConvertedImage;
import io.ashlar.cli.support.ExitCodes;
import io.ashlar.cli.support.Failure;
import io.ashlar.cli.view.ProgressLine;
import io.ashlar.image.DeclaredSize;
import io.ashlar.image.ImageContainer;
import io.ashlar.image.ImageLayout;
import io.ashlar.model.ByteSizes;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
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
      "Creates a volume from a raw, qcow2 or VMDK image, or a block device. Zeros take no space.",
      "The sector size follows the image. qcow2 and VMDK need qemu-img. Compressed files, archives"
          + " and other formats are refused, with the command that unpacks them.",
      "Example: ashlar volume import data disk.raw --file-system ext4 replicas=1"
    })
final class VolumeImport extends VolumeVerb implements NamespaceScope.CreatesVolume {
  private static final int CHUNK_BYTES = 1 << 20;

  /** Hypervisors present 512-byte sectors unless told otherwise. */
  private static final ImageLayout VIRTUAL_DISK =
      new ImageLayout("a virtual disk", "", 512, false, 0);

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

  @Option(
      names = "--claim",
      paramLabel = "NAMESPACE/NAME",
      description = "Also create this claim and its PersistentVolume.")
  private String claim;

  @Option(
      names = "--storage-class",
      paramLabel = "NAME",
      description = "Of the claim. Default: the default class, the only one, or ashlar.")
  private String storageClass;

  @Option(names = "--shared", description = "Several nodes can use it: ReadWriteMany.")
  private Boolean shared;

  @Option(
      names = "--verbatim",
      description =
          "Import the bytes as they are, without looking at their format, size or sector size.")
  private boolean verbatim;

  private boolean virtualDisk;

  @Override
  Volume result(Api api, String volume) throws Failure, InterruptedException {
    try {
      if (StandardStreams.isNamedBy(file)) {
        return load(api, volume, System.in, 0);
      }
      Optional<String> format = verbatim ? Optional.empty() : ConvertedImage.formatOf(file);
      if (format.isEmpty()) {
        return loadFile(api, volume, file);
      }
      notes().printf("Converting the %s image with qemu-img.%n", format.get());
      try (ConvertedImage converted = ConvertedImage.of(file, format.get())) {
        virtualDisk = true;
        api.restartTimeout(timeout());
        return loadFile(api, volume, converted.raw());
      }
    } catch (IOException failed) {
      throw new Failure(
          ExitCodes.FAILED,
          "cannot read " + file + ": " + failed,
          "Check the file. If the volume was created, delete it before you import again.");
    }
  }

  private Volume loadFile(Api api, String volume, Path raw)
      throws Failure, InterruptedException, IOException {
    try (FileChannel channel = FileChannel.open(raw)) {
      requireNoFooter(channel);
      return load(api, volume, Channels.newInputStream(channel), channel.size());
    }
  }

  private Volume load(Api api, String volume, InputStream image, long fileBytes)
      throws Failure, InterruptedException, IOException {
    byte[] first = image.readNBytes(CHUNK_BYTES);
    requireRaw(first, 0);
    long sizeBytes = size == null ? fileBytes : ByteSizes.parse(size);
    require(sizeBytes > 0, "the size of the image is unknown or 0: give --size");
    require(sizeBytes >= fileBytes, "--size is less than the image's %s bytes", fileBytes);
    long imageBytes = fileBytes > 0 ? fileBytes : sizeBytes;
    if (!verbatim) {
      DeclaredSize.requireComplete(first, imageBytes, "--verbatim");
      ImageLayout.detect(first, imageBytes)
          .or(() -> Optional.of(VIRTUAL_DISK).filter(_ -> virtualDisk))
          .ifPresent(this::follow);
    }
    NewImport request =
        NewImport.builder()
            .name(volume)
            .token(UUID.randomUUID().toString())
            .sizeBytes(sizeBytes)
            .fileSystem(fileSystem == null ? null : new NewImportFileSystem(fileSystem))
            .keySecret(keySecret)
            .claim(claim)
            .storageClass(storageClass)
            .shared(shared)
            .parameters(VolumeParameters.qualified(parameters))
            .build();
    String id = api.call(Operations.createImport(request)).volumeId();
    try {
      send(api, id, first, image, imageBytes);
    } catch (Failure | IllegalArgumentException failed) {
      throw new Failure(
          ExitCodes.FAILED,
          failed.getMessage(),
          "The incomplete volume cannot be attached. Delete %s, and import again."
              .formatted(claim == null ? "it if it is still listed" : "the claim " + claim));
    }
    api.send(Operations.finishImport(id));
    return api.call(Operations.getVolume(id));
  }

  /** Finds the footer of a fixed VHD before anything is uploaded. */
  private void requireNoFooter(FileChannel channel) throws IOException {
    long offset = channel.size() - ImageContainer.FOOTER_BYTES;
    if (offset > 0) {
      ByteBuffer footer = ByteBuffer.allocate(ImageContainer.FOOTER_BYTES);
      var _ = channel.read(footer, offset);
      requireRaw(footer.array(), offset);
    }
  }

  private void requireRaw(byte[] part, long offset) {
    Optional<ImageContainer> container =
        verbatim ? Optional.empty() : ImageContainer.detect(part, offset);
    if (container.isPresent()) {
      throw new IllegalArgumentException(
          container.get().refusal(Files.isRegularFile(file) ? file.toString() : "FILE")
              + ", or add --verbatim to import these bytes as they are");
    }
  }

  /** Checks the options against the image, and sets the sector size unless the user has. */
  private void follow(ImageLayout layout) {
    Optional<String> chosen =
        parameters.entrySet().stream()
            .filter(it -> it.getKey().matches("(.*/)?" + SECTOR_SIZE.text()))
            .map(Map.Entry::getValue)
            .findFirst();
    layout.requireCompatible(
        chosen, fileSystem != null && fileSystem.matches("ext4|xfs") ? fileSystem : "");
    String needed = String.valueOf(layout.sectorBytes());
    if (chosen.isEmpty() && !needed.equals(SECTOR_SIZE.defaultValue())) {
      parameters.put(SECTOR_SIZE.key(), needed);
      notes().printf("The image holds %s: using sector-size=%s.%n", layout.description(), needed);
    }
    if (fileSystem == null && !layout.fileSystem().isEmpty()) {
      notes()
          .printf(
              "This will be a raw block volume. To mount it, import with --file-system %s.%n",
              layout.fileSystem());
    }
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
        requireRaw(chunk, offset);
        if (!Arrays.equals(chunk, 0, chunk.length, zeros, 0, chunk.length)) {
          // The volume's size is rounded up to a whole chunk.
          byte[] padded = Arrays.copyOf(chunk, CHUNK_BYTES);
          api.send(Operations.writeImport(id, Long.toString(offset), padded).verbatim(verbatim));
        }
        offset += chunk.length;
        progress.transfer("importing", offset, imageBytes);
      }
    }
    // A pipe whose writer died just ends.
    if (offset != imageBytes) {
      throw new Failure(
          ExitCodes.FAILED,
          "read %d bytes of image, but expected %d".formatted(offset, imageBytes),
          "");
    }
  }
}
