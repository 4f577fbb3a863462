package io.ashlar.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ashlar.cli.Failures.Failure;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Changes parameters of a volume. */
@Command(
    name = "set",
    mixinStandardHelpOptions = true,
    description = {
      "Changes a volume's parameters, attached or not.",
      "Example: ashlar volume set data replicas=2 --wait"
    })
final class VolumeSet extends VolumeVerb {
  @Parameters(
      index = "1..*",
      arity = "1..*",
      paramLabel = "KEY=VALUE",
      description = "With or without ashlar.io/.")
  private Map<String, String> parameters;

  @Override
  JsonNode result(Api api, String volume) throws Failure, InterruptedException {
    ObjectNode body = object();
    putParameters(body, parameters);
    return api.ask("PATCH", VolumeCommands.path(volume), body);
  }
}
