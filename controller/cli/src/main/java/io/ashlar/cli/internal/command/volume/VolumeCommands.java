package io.ashlar.cli.internal.command.volume;

import io.ashlar.cli.internal.Failure;
import io.ashlar.cli.internal.client.Api;
import io.ashlar.cli.internal.client.generated.Operations;
import io.ashlar.cli.internal.client.generated.Volume;
import io.ashlar.cli.internal.client.generated.VolumeState;
import io.ashlar.cli.internal.command.Verb;
import io.ashlar.cli.internal.view.CompactVolumeView;
import io.ashlar.cli.internal.view.Format;
import io.ashlar.cli.internal.view.View;
import io.ashlar.cli.internal.view.VolumeView;
import java.util.Comparator;
import java.util.List;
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
      VolumeDiagnose.class,
      VolumeCreate.class,
      VolumeResize.class,
      VolumeSet.class,
      VolumeReplicate.class,
      VolumeHistory.class,
      VolumeRewind.class,
      VolumeRollback.class,
      VolumeCancelRollback.class,
      VolumePromote.class,
      VolumeAcknowledgeLoss.class,
      VolumeAcknowledgeFork.class,
      VolumeStopWaiting.class,
      VolumeAttach.class,
      VolumeDetach.class,
      VolumeMount.class,
      VolumeUnmount.class,
      VolumeImport.class,
      VolumeExport.class,
      VolumeDelete.class
    })
public final class VolumeCommands {
  static final View<Volume> VIEW = new VolumeView();

  private VolumeCommands() {}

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
    protected void run(Api api) throws Failure, InterruptedException {
      List<Volume> volumes =
          api.all(
              Operations.listVolumes()
                  .state(new VolumeState(state))
                  .node(node)
                  .namespace(namespace),
              Volume::name);
      if (format() == Format.table && api.kubernetes().isPresent()) {
        printList(
            volumes.stream().sorted(Comparator.comparing(VolumeView::displayName)).toList(),
            new CompactVolumeView());
      } else {
        printList(volumes, VIEW);
      }
    }
  }
}
