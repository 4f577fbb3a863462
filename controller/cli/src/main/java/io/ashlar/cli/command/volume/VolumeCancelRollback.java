package io.ashlar.cli.command.volume;

import io.ashlar.cli.client.Api;
import io.ashlar.cli.client.generated.CancelRollbackRequest;
import io.ashlar.cli.client.generated.Operations;
import io.ashlar.cli.client.generated.Volume;
import io.ashlar.cli.support.Failure;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code ashlar volume cancel-rollback}. */
@Command(
    name = "cancel-rollback",
    mixinStandardHelpOptions = true,
    description = {
      "Cancels the pending rollback of a detached volume, which keeps its current content.",
      "Example: ashlar volume cancel-rollback data"
    })
final class VolumeCancelRollback extends VolumeVerb {
  @Option(
      names = "--force",
      description =
          "Cancel even if blocks may have been rewritten. The volume can then hold a mix of old and"
              + " new data, and a corrupt file system.")
  private boolean force;

  @Override
  Volume result(Api api, String volume) throws Failure, InterruptedException {
    return api.call(
        Operations.cancelRollback(volume, CancelRollbackRequest.builder().force(force).build()));
  }
}
