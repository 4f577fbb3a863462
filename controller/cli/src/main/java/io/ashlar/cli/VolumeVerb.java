package io.ashlar.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ashlar.cli.Failures.Failure;
import java.util.Map;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** A command about one volume, which it prints in the end. */
abstract class VolumeVerb extends Verb {
  @Parameters(index = "0", paramLabel = "VOLUME", description = "Its name, id or NAMESPACE/CLAIM.")
  private String volume;

  @Option(names = "--wait", description = "Show progress until all replicas are in sync.")
  private boolean wait;

  /** Does it, and gives the volume as it is then. */
  abstract JsonNode result(Api api, String volume) throws Failure, InterruptedException;

  @Override
  final void run(Api api) throws Failure, InterruptedException {
    JsonNode now = result(api, volume);
    print(wait ? new SyncWait(api, notes()).until(now) : now, VolumeCommands.VIEW);
  }

  /** Keys without a prefix are ours. */
  static void putParameters(ObjectNode body, Map<String, String> parameters) {
    ObjectNode all = body.putObject("parameters");
    parameters.forEach(
        (key, value) -> all.put(key.contains("/") ? key : "ashlar.io/" + key, value));
  }
}
