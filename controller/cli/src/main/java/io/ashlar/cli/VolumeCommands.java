package io.ashlar.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ashlar.cli.Failures.Failure;
import java.util.Comparator;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code ashlar volume}. */
@Command(
    name = "volume",
    mixinStandardHelpOptions = true,
    description = {
      "Creates, inspects, changes and mounts volumes.",
      "VOLUME is a name, an id or NAMESPACE/CLAIM."
    },
    subcommands = {
      VolumeCommands.Listing.class,
      VolumeGet.class,
      VolumeCreate.class,
      VolumeResize.class,
      VolumeSet.class,
      VolumeRollback.class,
      VolumeCancelRollback.class,
      VolumePromote.class,
      VolumeAcknowledgeLoss.class,
      VolumeStopWaiting.class,
      VolumeAttach.class,
      VolumeDetach.class,
      VolumeMount.class,
      VolumeUnmount.class,
      VolumeImport.class,
      VolumeExport.class,
      VolumeDelete.class
    })
final class VolumeCommands {
  static final View VIEW = new VolumeView();

  private VolumeCommands() {}

  static String path(String volume) {
    return "/volumes/" + Api.part(volume);
  }

  @Command(name = "list", mixinStandardHelpOptions = true, description = "Lists volumes by name.")
  static final class Listing extends Verb {
    @Option(
        names = "--state",
        description = "Only those in this state, such as Degraded.",
        defaultValue = "")
    private String state;

    @Option(
        names = "--node",
        description = "Only those with a replica or attachment on this node.",
        defaultValue = "")
    private String node;

    @Option(
        names = {"-n", "--namespace"},
        paramLabel = "NAME",
        description = "Only those with a claim in this namespace.")
    private String namespace = "";

    @Override
    void run(Api api) throws Failure, InterruptedException {
      String path = "/volumes?state=%s&node=%s".formatted(Api.part(state), Api.part(node));
      // Controllers of the first release reject the parameter.
      JsonNode volumes =
          api.all(namespace.isEmpty() ? path : path + "&namespace=" + Api.part(namespace), "name");
      if (format() == Format.table && api.connection().kubernetes().isPresent()) {
        ObjectNode sorted = object();
        sorted
            .putArray("items")
            .addAll(
                volumes
                    .path("items")
                    .valueStream()
                    .sorted(Comparator.comparing(VolumeView::displayName))
                    .toList());
        print(sorted, new CompactVolumeView());
      } else {
        print(volumes, VIEW);
      }
    }
  }
}
