package io.ashlar.cli.internal.command.volume;

import io.ashlar.cli.internal.ExitCodes;
import io.ashlar.cli.internal.Failure;
import io.ashlar.cli.internal.Program;
import io.ashlar.cli.internal.client.Api;
import io.ashlar.cli.internal.client.generated.BoundVolume;
import io.ashlar.cli.internal.client.generated.NewRewind;
import io.ashlar.cli.internal.client.generated.NewRewindCopy;
import io.ashlar.cli.internal.client.generated.Operations;
import io.ashlar.cli.internal.client.generated.Rewind;
import io.ashlar.cli.internal.client.generated.RewindPlan;
import io.ashlar.cli.internal.client.generated.RewindState;
import io.ashlar.cli.internal.client.generated.ScaledWorkload;
import io.ashlar.cli.internal.client.generated.Volume;
import io.ashlar.cli.internal.command.Confirmation;
import io.ashlar.cli.internal.command.Verb;
import io.ashlar.cli.internal.view.Terminal;
import io.ashlar.cli.internal.view.TrashView;
import io.ashlar.cli.internal.view.VolumeView;
import java.util.List;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ashlar volume rewind}. The controller does the work; this confirms and follows it. */
@Command(
    name = "rewind",
    mixinStandardHelpOptions = true,
    description = {
      "Returns a volume to an earlier time, and restarts its workload.",
      "Scales the workload down, takes a safety snapshot, rolls back, and scales it up. The rewind"
          + " continues if the command is interrupted.",
      "Example: ashlar volume rewind shop/data --to '10m ago'"
    })
public final class VolumeRewind extends Verb {
  private static final String NEW_NAME = "--new-name";

  @Parameters(paramLabel = "VOLUME", description = "Its NAMESPACE/CLAIM, name or id.")
  private String volume;

  @Option(
      names = "--to",
      required = true,
      paramLabel = "WHEN",
      description =
          "An age such as '10m ago', a time such as 2026-03-01T14:30:00Z, or a snapshot. A time"
              + " selects the newest snapshot up to then.")
  private String to;

  @Option(
      names = NEW_NAME,
      paramLabel = "NEW",
      description =
          "Leave the volume alone, and make a new claim with this name; without a claim, a new"
              + " volume.")
  private String copy;

  @Option(names = "--yes", description = "Do not ask for confirmation.")
  private boolean yes;

  @Option(
      names = "--no-safety-snapshot",
      description = "Discard the present content for good. This needs less space.")
  private boolean unsaved;

  /**
   * Gives {@code --as} to the new claim. Impersonation, which has it elsewhere, is {@code
   * --as-user}.
   */
  public static void takeOverAs(CommandSpec command) {
    OptionSpec user = command.findOption("--as");
    OptionSpec name = command.findOption(NEW_NAME);
    command
        .remove(user)
        .remove(name)
        .addOption(name.toBuilder().names("--as").build())
        .addOption(user.toBuilder().names("--as-user").description("As kubectl's --as.").build());
  }

  @Override
  protected void run(Api api) throws Failure, InterruptedException {
    Volume found = api.call(Operations.getVolume(volume));
    RewindPlan plan = api.call(Operations.planRewind(found.id()).to(to));
    String point = "snapshot %s of %s".formatted(plan.snapshotName(), plan.created());
    plan.notes().stream()
        .flatMap(List::stream)
        .forEach(it -> notes().println(Terminal.printable("Note: " + it + ".")));
    notes().flush();
    if (copy != null) {
      BoundVolume made =
          api.call(
              Operations.rewindToCopy(
                  found.id(), NewRewindCopy.builder().to(plan.snapshot()).name(copy).build()));
      print(made, TrashView.text(made, "has the content of " + point));
      return;
    }
    String name = VolumeView.displayName(found);

    if (!plan.obstacles().isEmpty()) {
      throw new Failure(
          ExitCodes.FAILED,
          "volume %s was not rewound: %s".formatted(name, String.join("; ", plan.obstacles())),
          "Resolve this and repeat the command, or make a copy with --as NEW.");
    }
    if (!yes) {
      Confirmation.ask(
          Terminal.printable(
              scaling(plan)
                  + "Rewind "
                  + name
                  + " to "
                  + point
                  + (unsaved ? ", and discard its present content for good?" : "?")),
          "volume " + name + " was not changed");
    }
    Rewind ended =
        follow(
            api,
            found.id(),
            api.call(
                Operations.rewindVolume(
                    found.id(),
                    NewRewind.builder()
                        .to(plan.snapshot())
                        .safetySnapshot(unsaved ? Boolean.FALSE : null)
                        .build())));
    if (ended.failure().isPresent()) {
      throw new Failure(
          ExitCodes.FAILED,
          "volume %s was not rewound: %s".formatted(name, ended.failure().get()),
          "Its workloads are scaled up again. Resolve this, then try again.");
    }
    print(
        ended,
        Terminal.printable(
                ended.state().is(RewindState.PENDING)
                    ? "The rewind of volume %s to %s is pending: %s."
                        .formatted(name, point, ended.waitingFor().orElse("it has not ended"))
                    : "Volume %s is rewound to %s.".formatted(name, point))
            + "\n"
            + ended
                .safetySnapshot()
                .map(
                    it ->
                        "To undo this: %s volume rewind %s --to %s\n"
                            .formatted(Program.name(), Terminal.printable(volume), it))
                .orElse(""));
  }

  private static String scaling(RewindPlan plan) {
    return plan.workloads().stream()
        .map(
            it ->
                "%s is scaled from %d to %d meanwhile. "
                    .formatted(it.reference(), it.replicas(), it.stoppedReplicas()))
        .collect(Collectors.joining());
  }

  private Rewind follow(Api api, String volumeId, Rewind begun)
      throws Failure, InterruptedException {
    String shown = "";
    Rewind now = begun;
    while (!now.state().is(RewindState.DONE)
        && !now.state().is(RewindState.PENDING)
        && !now.state().is(RewindState.FAILED)) {
      String step = step(now);
      if (!step.isEmpty() && !step.equals(shown)) {
        shown = step;
        notes().println(step);
        notes().flush();
      }
      api.awaitNextPoll("the rewind is still " + now.state());
      now = api.call(Operations.getRewind(volumeId));
    }
    return now;
  }

  private static String step(Rewind rewind) {
    if (rewind.state().is(RewindState.SAVING)) {
      return rewind.safetySnapshot().isPresent() ? "Taking the safety snapshot" : "";
    }
    if (rewind.state().is(RewindState.ROLLING_BACK)) {
      return Terminal.printable(
          "Rolling back" + rewind.waitingFor().map(it -> ": " + it).orElse(""));
    }
    String workloads =
        rewind.workloads().stream()
            .map(ScaledWorkload::reference)
            .collect(Collectors.joining(", "));
    return workloads.isEmpty()
        ? ""
        : (rewind.state().is(RewindState.STOPPING) ? "Stopping " : "Starting ") + workloads;
  }
}
