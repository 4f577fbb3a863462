package io.ashlar.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ashlar.cli.Failures.Failure;
import io.ashlar.model.ByteSizes;
import java.util.Map;
import java.util.TreeMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Makes a volume. */
@Command(
    name = "create",
    mixinStandardHelpOptions = true,
    description = {
      "Creates a volume, or returns an identical existing one.",
      "A clone or restore inherits the parameters of its source, except those given here.",
      "Example: ashlar volume create data --size 10G replicas=2 compression=lz4",
      "Example: ashlar volume create copy --from-snapshot monday"
    })
final class VolumeCreate extends VolumeVerb {
  @Option(
      names = "--size",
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

  @Option(names = "--shared", description = "Let several nodes mount it at once, over NFS.")
  private boolean shared;

  @Parameters(
      index = "1..*",
      paramLabel = "KEY=VALUE",
      description = "StorageClass parameters; the prefix ashlar.io/ is optional.")
  private Map<String, String> parameters = new TreeMap<>();

  @Override
  JsonNode result(Api api, String volume) throws Failure, InterruptedException {
    if (size == null && fromSnapshot == null && fromVolume == null) {
      throw new Failure(
          Failures.WRONG_USAGE,
          "Missing required option: '--size'",
          "Give --size, --from-snapshot or --from-volume.");
    }
    ObjectNode body = object().put("name", volume);
    putParameters(body, parameters);
    if (fileSystem != null) {
      body.put("fileSystem", fileSystem);
    }
    if (shared) {
      body.put("shared", true);
    }
    if (size != null) {
      body.put("sizeBytes", ByteSizes.parse(size));
    }
    if (fromSnapshot != null) {
      body.put("fromSnapshot", fromSnapshot);
    }
    if (fromVolume != null) {
      body.put("fromVolume", fromVolume);
    }
    return api.ask("POST", "/volumes", body);
  }
}
