package io.ashlar.cli;

import com.fasterxml.jackson.databind.JsonNode;
import io.ashlar.cli.Failures.Failure;
import picocli.CommandLine.Command;

/** Shows a volume. */
@Command(name = "get", mixinStandardHelpOptions = true, description = "Shows one volume.")
final class VolumeGet extends VolumeVerb {
  @Override
  JsonNode result(Api api, String volume) throws Failure, InterruptedException {
    return api.get(VolumeCommands.path(volume));
  }
}
