package io.ashlar.cli.command.volume;

import io.ashlar.cli.client.Api;
import io.ashlar.cli.client.generated.Operations;
import io.ashlar.cli.client.generated.Volume;
import io.ashlar.cli.client.generated.VolumeChange;
import io.ashlar.cli.command.Confirmation;
import io.ashlar.cli.support.Failure;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code ashlar volume rollback}. */
@Command(
    name = "rollback",
    mixinStandardHelpOptions = true,
    description = {
      "Reverts a detached volume to one of its snapshots.",
      "Later writes are lost, unless a newer snapshot holds them. The rollback continues if the"
          + " command is interrupted.",
      "Example: ashlar volume rollback data before-upgrade"
    })
final class VolumeRollback extends VolumeVerb {
  @Parameters(index = "1", paramLabel = "SNAPSHOT", description = "Its name or id.")
  private String snapshot;

  @Mixin private Confirmation confirmation;

  @Override
  Volume result(Api api, String volume) throws Failure, InterruptedException {
    confirmation.require(
        "Discard all writes to volume " + volume + " since snapshot " + snapshot + "?",
        "volume " + volume + " was not changed");
    VolumeChange change = VolumeChange.builder().rollbackTo(snapshot).build();
    Volume now = api.call(Operations.changeVolume(volume, change));
    while (now.rollbackState().equals(Optional.of("running"))) {
      api.awaitNextPoll(
          "the rollback is still running"
              + now.rollbackWaitingFor().map(it -> ": " + it).orElse(""));
      now = api.call(Operations.getVolume(now.id()));
    }
    return now;
  }
}
