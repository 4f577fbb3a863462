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
      "Creates a volume; one that is there already with the same properties is as good.",
      "A clone or restore inherits the parameters of its source, except those given here.",
      "Example: ashlar volume create data --size 10G replicas=2 compression=lz4",
      "Example: ashlar volume create copy --from-snapshot monday"
    })
final class VolumeCreate extends VolumeVerb {
  @Option(
      names = "--size",
      description = {
        "As in 512M, 10GiB or 1.5T, all powers of 1024; rounded up to the next MiB.",
        "Not needed for a volume that is made from something."
      })
  private String size;

  @Option(
      names = "--from-snapshot",
      paramLabel = "SNAPSHOT",
      description = "Begin with what this snapshot has, given by its name or id.")
  private String fromSnapshot;

  @Option(
      names = "--from-volume",
      paramLabel = "VOLUME",
      description = "Begin with what this volume has now.")
  private String fromVolume;

  @Option(
      names = "--file-system",
      paramLabel = "ext4|xfs|none",
      description =
          "What it is for; none for a raw device. Default: that of what it is made from, or ext4.")
  private String fileSystem;

  @Parameters(
      index = "1..*",
      paramLabel = "KEY=VALUE",
      description = "As the parameters of a StorageClass, with or without ashlar.io/.")
  private Map<String, String> parameters = new TreeMap<>();

  @Override
  JsonNode result(Api api, String volume) throws Failure, InterruptedException {
    if (size == null && fromSnapshot == null && fromVolume == null) {
      throw new Failure(
          Failures.WRONG_USAGE,
          "Missing required option: '--size'",
          "Or say what to make it from.");
    }
    ObjectNode body = object().put("name", volume);
    putParameters(body, parameters);
    if (fileSystem != null) {
      body.put("fileSystem", fileSystem);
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
