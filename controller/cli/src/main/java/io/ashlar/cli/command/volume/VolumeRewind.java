package io.ashlar.cli.command.volume;

import static io.ashlar.model.Invariants.require;

import io.ashlar.cli.client.Api;
import io.ashlar.cli.client.generated.BoundVolume;
import io.ashlar.cli.client.generated.NewGroupRewind;
import io.ashlar.cli.client.generated.NewRewind;
import io.ashlar.cli.client.generated.NewRewindCopy;
import io.ashlar.cli.client.generated.Operation;
import io.ashlar.cli.client.generated.OperationVolume;
import io.ashlar.cli.client.generated.Operations;
import io.ashlar.cli.client.generated.Rewind;
import io.ashlar.cli.client.generated.RewindPlan;
import io.ashlar.cli.client.generated.RewindState;
import io.ashlar.cli.client.generated.Volume;
import io.ashlar.cli.command.Confirmation;
import io.ashlar.cli.command.OperationWait;
import io.ashlar.cli.command.Verb;
import io.ashlar.cli.support.ExitCodes;
import io.ashlar.cli.support.Failure;
import io.ashlar.cli.support.Program;
import io.ashlar.cli.view.OperationView;
import io.ashlar.cli.view.Terminal;
import io.ashlar.cli.view.TrashView;
import io.ashlar.cli.view.VolumeView;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ashlar volume rewind}. The controller does the work; this confirms and follows it. */
@Command(
    name = "rewind",
    mixinStandardHelpOptions = true,
    description = {
      "Returns volumes to an earlier time, and restarts their pods.",
      "Deletes the pods, takes a safety snapshot and rolls back. New pods wait until then. Several"
          + " volumes return to one group snapshot. The rewind continues if the command is"
          + " interrupted.",
      "Example: ashlar volume rewind shop/data --to '10m ago'",
      "Example: ashlar volume rewind -n shop --selector app=db --to '10m ago'"
    })
public final class VolumeRewind extends Verb {
  private static final String NEW_NAME = "--new-name";

  @Parameters(
      paramLabel = "VOLUME",
      arity = "0..*",
      description = "Its NAMESPACE/CLAIM, name or id.")
  private List<String> volumes = new ArrayList<>();

  @Option(
      names = {"-n", "--namespace"},
      paramLabel = "NAME",
      description = "The namespace of the named claims. Without names: all of its claims.")
  private String namespace = "";

  @Option(
      names = {"-l", "--selector"},
      paramLabel = "LABELS",
      description = "Of those, the claims with these labels.")
  private String selector = "";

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

  @Option(
      names = "--clone-mode",
      paramLabel = "full|linked",
      description = "With --as: copy the data, or share it. Default: the volume's clone-mode.")
  private String cloneMode;

  @Mixin private Confirmation confirmation;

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
    if (cloneMode != null && copy == null) {
      throw new Failure(
          ExitCodes.INVALID_USAGE,
          "--clone-mode applies only to a copy",
          "Add --as NEW, or leave it out.");
    }
    require(
        volumes.isEmpty() ? !namespace.isEmpty() : selector.isEmpty(),
        "either name the volumes, or give --namespace with an optional --selector");
    if (volumes.size() == 1) {
      rewindOne(api, volumes.getFirst());
    } else {
      require(copy == null, "--as copies one volume: name it");
      rewindGroup(api);
    }
  }

  private void rewindGroup(Api api) throws Failure, InterruptedException {
    RewindPlan plan =
        api.call(
            Operations.planGroupRewind()
                .to(to)
                .volumes(String.join(",", volumes))
                .namespace(volumes.isEmpty() ? namespace : "")
                .selector(selector));
    List<OperationVolume> members = plan.volumes().orElseThrow();
    String names = OperationView.names(members);
    printNotes(plan);
    confirm(plan, names);
    Operation begun =
        api.call(
            Operations.rewindGroup(
                NewGroupRewind.builder()
                    .volumes(members.stream().map(OperationVolume::id).toList())
                    .to(plan.snapshot())
                    .safetySnapshot(!unsaved)
                    .build()));
    Operation ended =
        new OperationWait(api, notes())
            .until(begun, it -> it.phase().equals(Optional.of("pending")))
            .orElseThrow();
    print(
        ended,
        OperationView.outcome(
            ended,
            ended.phase().isPresent()
                ? "The rewind of %s to %s is pending: %s."
                    .formatted(names, point(plan), ended.waitingFor().orElse("it has not ended"))
                : "Rewound %s to %s.".formatted(names, point(plan))));
  }

  private void rewindOne(Api api, String volume) throws Failure, InterruptedException {
    Volume found = api.call(Operations.getVolume(volume));
    RewindPlan plan = api.call(Operations.planRewind(found.id()).to(to));
    String point = point(plan);
    printNotes(plan);
    if (copy != null) {
      BoundVolume made =
          api.call(
              Operations.rewindToCopy(
                  found.id(),
                  NewRewindCopy.builder()
                      .to(plan.snapshot())
                      .name(copy)
                      .cloneMode(cloneMode)
                      .build()));
      print(made, TrashView.text(made, "has the content of " + point));
      return;
    }
    String name = VolumeView.displayName(found);

    confirm(plan, name);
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
          "Its pods can start again.");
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
                .map(it ->
                    "To undo this: %s volume rewind %s --to %s\n"
                        .formatted(Program.name(), Terminal.printable(volume), it))
                .orElse(""));
  }

  private static String point(RewindPlan plan) {
    return "snapshot %s of %s".formatted(plan.snapshotName(), plan.created());
  }

  private void printNotes(RewindPlan plan) {
    plan.notes().stream()
        .flatMap(List::stream)
        .forEach(it -> notes().println(Terminal.printable("Note: " + it + ".")));
    notes().flush();
  }

  private void confirm(RewindPlan plan, String name) throws Failure {
    if (!plan.obstacles().isEmpty()) {
      throw new Failure(
          ExitCodes.FAILED,
          "volume %s was not rewound: %s".formatted(name, String.join("; ", plan.obstacles())),
          "To leave the volume as it is, make a copy with --as NEW.");
    }
    confirmation.require(
        Terminal.printable(
            "%sRewind %s to %s%s?"
                .formatted(
                    plan.pods()
                        .filter(it -> !it.isEmpty())
                        .map(it -> "These pods are restarted: " + String.join(", ", it) + ". ")
                        .orElse(""),
                    name,
                    point(plan),
                    unsaved ? ", and discard the present content for good" : "")),
        "volume " + name + " was not changed");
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
    return rewind.state().is(RewindState.STOPPING) ? "Stopping the volume's users" : "";
  }
}
