package io.ashlar.cli;

import com.fasterxml.jackson.databind.JsonNode;
import io.ashlar.cli.Failures.Failure;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ashlar volume attach}. */
@Command(
    name = "attach",
    mixinStandardHelpOptions = true,
    description = {
      "Grants a node exclusive access to a volume, outside Kubernetes.",
      "Needed only if the node has no API access; otherwise 'volume mount' does this too."
    })
final class VolumeAttach extends Verb {
  @Parameters(index = "0", paramLabel = "VOLUME", description = "Its name or id.")
  private String volume;

  @Parameters(index = "1", paramLabel = "NODE", description = "The node that will mount it.")
  private String node;

  @Option(names = "--read-only", description = "Do not allow writes.")
  private boolean readOnly;

  static String path(JsonNode volume, String node) {
    return VolumeCommands.path(volume.path("id").asText()) + "/attachments/" + Api.part(node);
  }

  @Override
  void run(Api api) throws Failure, InterruptedException {
    JsonNode found = api.get(VolumeCommands.path(volume));
    var _ = api.ask("PUT", path(found, node), object().put("readOnly", readOnly));
    String id = found.path("id").asText();
    print(
        api.get(VolumeCommands.path(id)),
        "volume %s is attached. On %s, run:\n  ashlar volume mount --local --file-system %s %s PATH\n"
            .formatted(volume, node, found.path("fileSystem").asText(), id));
  }
}
