package io.ashlar.cli.command.volume;

import static io.ashlar.model.Invariants.require;

import io.ashlar.cli.client.Api;
import io.ashlar.cli.client.generated.FileSystem;
import io.ashlar.cli.client.generated.NewVolume;
import io.ashlar.cli.client.generated.Operations;
import io.ashlar.cli.client.generated.Volume;
import io.ashlar.cli.command.NamespaceScope;
import io.ashlar.cli.command.VolumeParameters;
import io.ashlar.cli.support.ExitCodes;
import io.ashlar.cli.support.Failure;
import io.ashlar.model.ByteSizes;
import io.ashlar.model.VolumeParameter;
import java.util.Map;
import java.util.TreeMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ashlar volume create}. */
@Command(
    name = "create",
    mixinStandardHelpOptions = true,
    description = {
      "Creates a volume, or returns an identical existing one.",
      "A clone or restore inherits the parameters of its source, except those given here.",
      "Example: ashlar volume create data --size 10G replicas=2 compression=lz4",
      "Example: ashlar volume create copy --from-snapshot monday clone-mode=linked"
    })
final class VolumeCreate extends VolumeVerb implements NamespaceScope.CreatesVolume {
  @Option(
      names = "--size",
      paramLabel = "SIZE",
      description = "Such as 512M, 10Gi or 1.5T, in powers of 1024. Default: the source's size.")
  private String size;

  @Option(
      names = "--from-snapshot",
      paramLabel = "SNAPSHOT",
      description = "Restore this snapshot.")
  private String fromSnapshot;

  @Option(names = "--from-volume", paramLabel = "VOLUME", description = "Clone this volume.")
  private String fromVolume;

  @Option(
      names = "--file-system",
      paramLabel = "ext4|xfs|none",
      description = "none is a raw block device. Default: the source's, else ext4.")
  private String fileSystem;

  @Option(
      names = "--shared",
      description = "Let several nodes use it at once: a file system over NFS, or as raw block.")
  private boolean shared;

  @Option(
      names = "--replicas",
      paramLabel = "N",
      description = "Copies besides the first; the same as replicas=N.")
  private String replicas;

  @Parameters(
      index = "1..*",
      paramLabel = "KEY=VALUE",
      description = "StorageClass parameters; the prefix ashlar.io/ is optional.")
  private Map<String, String> parameters = new TreeMap<>();

  @Override
  Volume result(Api api, String volume) throws Failure, InterruptedException {
    if (size == null && fromSnapshot == null && fromVolume == null) {
      throw new Failure(
          ExitCodes.INVALID_USAGE,
          "Missing required option: '--size'",
          "Give --size, --from-snapshot or --from-volume.");
    }
    Map<String, String> all = VolumeParameters.qualified(parameters);
    if (replicas != null) {
      require(
          all.put(VolumeParameter.REPLICAS.key(), replicas) == null,
          "give either --replicas or replicas=");
    }
    NewVolume.Builder request =
        NewVolume.builder()
            .name(volume)
            .parameters(all)
            .fromSnapshot(fromSnapshot)
            .fromVolume(fromVolume);
    if (fileSystem != null) {
      request.fileSystem(new FileSystem(fileSystem));
    }
    if (shared) {
      request.shared(true);
    }
    if (size != null) {
      request.sizeBytes(ByteSizes.parse(size));
    }
    return api.call(Operations.createVolume(request.build()));
  }
}
