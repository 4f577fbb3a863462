package io.ashlar.cli.command.volume;

import io.ashlar.cli.client.Api;
import io.ashlar.cli.client.generated.NewRepair;
import io.ashlar.cli.client.generated.Operations;
import io.ashlar.cli.client.generated.Repair;
import io.ashlar.cli.client.generated.RepairState;
import io.ashlar.cli.client.generated.Volume;
import io.ashlar.cli.command.Verb;
import io.ashlar.cli.support.ExitCodes;
import io.ashlar.cli.support.Failure;
import io.ashlar.cli.support.Program;
import io.ashlar.cli.view.Terminal;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ashlar volume repair}. The controller does the work; this follows it. */
@Command(
    name = "repair",
    mixinStandardHelpOptions = true,
    description = {
      "Repairs a corrupt file system, after a snapshot.",
      "Runs e2fsck or xfs_repair, and prints their output. The volume must not be mounted; pods"
          + " that fail to mount it can stay, and start afterwards. The repair continues if the"
          + " command is interrupted. Exits with 1 if errors remain.",
      "Example: ashlar volume repair shop/data --dry-run"
    })
final class VolumeRepair extends Verb {

  @Parameters(index = "0", paramLabel = "VOLUME", description = "Its name, id or NAMESPACE/CLAIM.")
  private String volume;

  @Option(names = "--dry-run", description = "Only list the errors, and change nothing.")
  private boolean dryRun;

  @Override
  protected void run(Api api) throws Failure, InterruptedException {
    Volume found = api.call(Operations.getVolume(volume));
    Repair repair =
        api.call(Operations.repairVolume(found.id(), NewRepair.builder().dryRun(dryRun).build()));
    notes()
        .println(
            dryRun
                ? "Checking the file system"
                : "Taking a snapshot, and repairing the file system");
    notes().flush();
    while (repair.state().is(RepairState.RUNNING)) {
      api.awaitNextPoll("the repair is still in progress; repeat the command to follow it");
      repair = api.call(Operations.getRepair(found.id()));
      if (!isGiven("--timeout") && !repair.output().isEmpty()) {
        api.restartTimeout(timeout()); // the tool runs, and a large file system takes it hours
      }
    }
    String name = Terminal.printable(volume);
    String output =
        repair
            .output()
            .lines()
            .map(line -> Terminal.printable(line.replace('\t', ' ')) + "\n")
            .collect(Collectors.joining());
    String undo =
        repair
            .snapshot()
            .map(it ->
                "To undo this: %s volume rewind %s --to %s\n".formatted(Program.name(), name, it))
            .orElse("");
    print(repair, output + summary(repair, name) + undo);
    if (repair.state().is(RepairState.CORRUPT)) {
      throw new Failure(
          ExitCodes.FAILED,
          "the file system of volume %s %s errors".formatted(name, dryRun ? "has" : "still has"),
          dryRun
              ? "Nothing was changed. Repeat the command without --dry-run to repair them."
              : "Rewind or restore the volume. 'ashlar volume history' lists its snapshots and"
                  + " backups.");
    }
    if (!repair.state().is(RepairState.CLEAN, RepairState.REPAIRED)) {
      throw new Failure(
          ExitCodes.FAILED,
          "volume %s was not %s: %s"
              .formatted(
                  name,
                  dryRun ? "checked" : "repaired",
                  repair.failure().orElse("the result is unknown")),
          repair.snapshot().isPresent()
              ? "The tool may have stopped halfway. Remove the cause, and repeat the command before"
                  + " the volume is mounted. Keep the snapshot until the files are checked."
              : "Nothing was changed.");
    }
  }

  private static String summary(Repair repair, String name) {
    if (repair.state().is(RepairState.REPAIRED)) {
      return "The file system of volume %s is repaired. Files that lost their names are in lost+found.\n"
          .formatted(name);
    }
    return repair.state().is(RepairState.CLEAN)
        ? "The file system of volume %s has no errors.\n".formatted(name)
        : "";
  }
}
