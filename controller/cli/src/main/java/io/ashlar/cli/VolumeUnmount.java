package io.ashlar.cli;

import static io.ashlar.model.Invariants.require;

import com.fasterxml.jackson.databind.JsonNode;
import io.ashlar.cli.Failures.Failure;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ashlar volume unmount}. */
@Command(
    name = "unmount",
    mixinStandardHelpOptions = true,
    description = "Unmounts a volume from this machine and detaches it.")
final class VolumeUnmount extends Verb {
  @Mixin private LocalNode node;

  @Parameters(index = "0", paramLabel = "VOLUME", description = "Its name or id.")
  private String volume;

  @Option(
      names = "--local",
      description =
          "Do not use the API: VOLUME is an id, and stays attached until 'volume detach'.")
  private boolean local;

  @Override
  void run(Api api) throws Failure, InterruptedException {

    if (local) {
      var _ = node.run(timeout(), "unmount", volume);
      out().println("volume " + volume + " is unmounted");
      return;
    }
    JsonNode found = api.get(VolumeCommands.path(volume));
    require(!found.has("claim"), "volume %s belongs to a claim; stop its pod instead", volume);
    String here = node.run(timeout(), "unmount", found.path("id").asText());
    // Nothing here uses it now, but after a reboot the record still names the old coordinator.
    var _ = api.ask("DELETE", VolumeAttach.path(found, here) + "?force=true", null);
    String holder = found.has("share") ? here : found.path("node").asText(here);
    out()
        .println(
            holder.equals(here)
                ? "volume " + volume + " is unmounted and detached"
                : "volume %s is not mounted here, and stays attached to node %s"
                    .formatted(volume, holder));
  }
}
