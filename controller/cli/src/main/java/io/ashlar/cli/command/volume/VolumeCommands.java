package io.ashlar.cli.command.volume;

import io.ashlar.cli.client.Api;
import io.ashlar.cli.client.binding.ItemList;
import io.ashlar.cli.client.generated.Operations;
import io.ashlar.cli.client.generated.Volume;
import io.ashlar.cli.client.generated.VolumeState;
import io.ashlar.cli.command.ClaimFilter;
import io.ashlar.cli.command.ListVerb;
import io.ashlar.cli.support.Failure;
import io.ashlar.cli.view.CompactVolumeView;
import io.ashlar.cli.view.View;
import io.ashlar.cli.view.VolumeView;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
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
      VolumeDiff.class,
      VolumeRewind.class,
      VolumeRollback.class,
      VolumeCancelRollback.class,
      VolumePromote.class,
      VolumeAcknowledgeLoss.class,
      VolumeAcknowledgeFork.class,
      VolumeStopWaiting.class,
      VolumeVerify.class,
      VolumeRepair.class,
      VolumeAttach.class,
      VolumeDetach.class,
      VolumeMount.class,
      VolumeUnmount.class,
      VolumeImport.class,
      VolumeExport.class,
      VolumeServe.class,
      VolumeDelete.class
    })
public final class VolumeCommands {
  static final View<Volume> VIEW = new VolumeView();

  private VolumeCommands() {}

  @Command(name = "list", mixinStandardHelpOptions = true, description = "Lists volumes by name.")
  static final class Listing extends ListVerb<Volume> {
    @Option(
        names = "--state",
        paramLabel = "STATE",
        description = "Only those in this state, such as Degraded.",
        defaultValue = "")
    private String state;

    @Option(
        names = "--node",
        paramLabel = "NODE",
        description = "Only those with a replica or attachment on this node.",
        defaultValue = "")
    private String node;

    @Mixin private ClaimFilter claims;

    Listing() {
      super(VIEW, Volume::name);
    }

    @Override
    protected ItemList<Volume> fetch(Api api) throws Failure, InterruptedException {
      return ItemList.of(
          api.all(
              Operations.listVolumes()
                  .state(new VolumeState(state))
                  .node(node)
                  .namespace(claims.namespace())
                  .selector(claims.selector()),
              isCompact(api) ? VolumeView::displayName : Volume::name));
    }

    @Override
    protected View<Volume> view(Api api) {
      return isCompact(api) ? new CompactVolumeView() : VIEW;
    }
  }
}
