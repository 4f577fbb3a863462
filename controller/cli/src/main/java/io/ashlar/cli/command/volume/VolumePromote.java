package io.ashlar.cli.command.volume;

import io.ashlar.cli.client.Api;
import io.ashlar.cli.client.generated.Operations;
import io.ashlar.cli.client.generated.Volume;
import io.ashlar.cli.client.generated.VolumeChange;
import io.ashlar.cli.command.Confirmation;
import io.ashlar.cli.support.Failure;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ashlar volume salvage}. */
@Command(
    name = "salvage",
    aliases = "promote",
    mixinStandardHelpOptions = true,
    description = {
      "Gives up lost in-sync replicas and their newer writes, and continues from an outdated one.",
      "Writes and snapshots since it fell out of sync are lost. The volume must be detached.",
      "It also accepts a replica that was restored from an image, or one that was kept for its"
          + " writes.",
      "To activate a standby, use 'backup promote' instead.",
      "Example: ashlar volume salvage data node2"
    })
final class VolumePromote extends VolumeVerb {
  @Parameters(index = "1", paramLabel = "NODE", description = "The node with the replica.")
  private String node;

  @Mixin private Confirmation confirmation;

  @Option(
      names = "--user-is-gone",
      description = "The last attached node could not be fenced, but is permanently off.")
  private boolean userIsGone;

  @Override
  Volume result(Api api, String volume) throws Failure, InterruptedException {
    confirmation.require(
        "Discard all writes to volume %s since the replica on %s fell out of sync?"
            .formatted(volume, node),
        "volume " + volume + " was not changed");
    VolumeChange change = VolumeChange.builder().promote(node).userIsGone(userIsGone).build();
    return api.call(Operations.changeVolume(volume, change));
  }
}
