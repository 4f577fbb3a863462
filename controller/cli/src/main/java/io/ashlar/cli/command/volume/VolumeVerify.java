package io.ashlar.cli.command.volume;

import io.ashlar.cli.client.Api;
import io.ashlar.cli.client.generated.ComparisonState;
import io.ashlar.cli.client.generated.Operations;
import io.ashlar.cli.client.generated.ReplicaComparison;
import io.ashlar.cli.client.generated.Volume;
import io.ashlar.cli.client.generated.VolumeVerification;
import io.ashlar.cli.command.Confirmation;
import io.ashlar.cli.command.Verb;
import io.ashlar.cli.support.ExitCodes;
import io.ashlar.cli.support.Failure;
import io.ashlar.cli.view.ComparisonView;
import io.ashlar.cli.view.ProgressLine;
import io.ashlar.cli.view.ResyncProgress;
import io.ashlar.cli.view.Terminal;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ashlar volume verify}. */
@Command(
    name = "verify",
    mixinStandardHelpOptions = true,
    description = {
      "Compares the in-sync replicas, and exits with 1 if they differ.",
      "It compares the versions and checksums of the volume and its snapshots, without reading data"
          + " or pausing I/O. The comparison continues if the command is interrupted.",
      "Example: ashlar volume verify data"
    })
final class VolumeVerify extends Verb {
  @Parameters(index = "0", paramLabel = "VOLUME", description = "Its name, id or NAMESPACE/CLAIM.")
  private String volume;

  @Option(
      names = "--keep",
      paramLabel = "NODE",
      description =
          "Repair a known difference: the replica on this node overwrites the others, and what only"
              + " they hold is lost. The volume must be detached.")
  private String keep;

  @Option(names = "--yes", description = "Do not ask for confirmation.")
  private boolean yes;

  @Override
  protected void run(Api api) throws Failure, InterruptedException {
    VolumeVerification.Builder request = VolumeVerification.builder();
    Volume before = api.call(Operations.getVolume(volume));
    String name = Terminal.printable(volume);
    if (keep != null) {
      if (!yes && before.comparison().flatMap(ReplicaComparison::difference).isPresent()) {
        Confirmation.ask(
            "Overwrite the other replicas of volume %s, and its snapshots, with the one on %s?"
                .formatted(name, Terminal.printable(keep)),
            "volume " + name + " was not changed");
      }
      request.keep(keep);
    }
    Volume started = api.call(Operations.verifyVolume(before.id(), request.build()));
    Volume now = await(api, started);
    Optional<ReplicaComparison> result = now.comparison();
    if (result.flatMap(ReplicaComparison::difference).isPresent()) {
      print(now, String.join("\n", ComparisonView.lines(result.get())) + "\n");
      throw new Failure(
          ExitCodes.FAILED,
          "the replicas of volume " + name + " differ",
          "'ashlar status' shows the choices for a repair.");
    }
    if (identicalAt(now).equals(identicalAt(started))) {
      throw new Failure(
          ExitCodes.FAILED,
          "the replicas of volume " + name + " could not be compared in full",
          "A replica was lost, or its index is corrupt. 'ashlar volume get' shows which.");
    }
    boolean repaired = keep != null || !repairedAt(now).equals(repairedAt(before));
    print(
        now,
        repaired
            ? "the replicas of volume %s differed, were repaired, and are identical\n"
                .formatted(name)
            : "the in-sync replicas of volume %s are identical\n".formatted(name));
  }

  /** The timeout applies to the time without progress. */
  private Volume await(Api api, Volume started) throws Failure, InterruptedException {
    Volume now = started;
    try (ProgressLine progress = new ProgressLine(notes())) {
      while (isBusy(now)) {
        Optional<Long> doneBytes = now.comparison().flatMap(ReplicaComparison::doneBytes);
        if (doneBytes.isPresent()) {
          progress.transfer("compared", doneBytes.get(), now.sizeBytes());
        } else {
          progress.show(ResyncProgress.line(now));
        }
        api.awaitNextPoll("the comparison is in progress; " + now.message());
        Volume next = api.call(Operations.getVolume(now.id()));
        if (!position(next).equals(position(now))) {
          api.restartTimeout(timeout());
        }
        now = next;
      }
    }
    return now;
  }

  private static boolean isBusy(Volume volume) {
    return volume
        .comparison()
        .filter(it -> it.state().is(ComparisonState.RUNNING, ComparisonState.REPAIRING))
        .isPresent();
  }

  private static List<Object> position(Volume volume) {
    return List.of(
        volume.comparison().flatMap(ReplicaComparison::doneBytes), ResyncProgress.line(volume));
  }

  private static Optional<String> identicalAt(Volume volume) {
    return volume.comparison().flatMap(ReplicaComparison::identicalAt);
  }

  private static Optional<String> repairedAt(Volume volume) {
    return volume.comparison().flatMap(ReplicaComparison::repairedAt);
  }
}
