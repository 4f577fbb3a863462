package io.ashlar.cli.command.schedule;

import io.ashlar.cli.client.Api;
import io.ashlar.cli.client.binding.Call;
import io.ashlar.cli.client.binding.ItemList;
import io.ashlar.cli.client.generated.Operations;
import io.ashlar.cli.client.generated.Schedule;
import io.ashlar.cli.client.generated.ScheduleSpec;
import io.ashlar.cli.command.Confirmation;
import io.ashlar.cli.command.ListVerb;
import io.ashlar.cli.command.NamedResource;
import io.ashlar.cli.command.Verb;
import io.ashlar.cli.support.Failure;
import io.ashlar.cli.view.HistoryView;
import io.ashlar.cli.view.ScheduleView;
import io.ashlar.cli.view.View;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ashlar schedule}. */
@Command(
    name = "schedule",
    mixinStandardHelpOptions = true,
    description = "Manages recurring snapshots and backups.",
    subcommands = {
      ScheduleCommands.Listing.class,
      NamedResource.Get.class,
      ScheduleCommands.Put.class,
      ScheduleCommands.Update.class,
      ScheduleCommands.Suspend.class,
      ScheduleCommands.Resume.class,
      ScheduleCommands.Run.class,
      ScheduleCommands.Retry.class,
      ScheduleCommands.Expiring.class,
      ScheduleCommands.Expire.class,
      ScheduleCommands.Delete.class
    })
public final class ScheduleCommands extends NamedResource<Schedule> {
  private static final View<Schedule> VIEW = new ScheduleView();

  ScheduleCommands() {
    super("schedule", VIEW);
  }

  @Override
  protected Call<Schedule> get(String name) {
    return Operations.getSchedule(name);
  }

  @Override
  protected Call<?> delete(String name) {
    return Operations.deleteSchedule(name);
  }

  @Command(name = "list", mixinStandardHelpOptions = true, description = "Lists schedules.")
  static final class Listing extends ListVerb<Schedule> {
    Listing() {
      super(VIEW, Schedule::name);
    }

    @Override
    protected ItemList<Schedule> fetch(Api api) throws Failure, InterruptedException {
      return api.call(Operations.listSchedules());
    }
  }

  @Command(
      name = "delete",
      mixinStandardHelpOptions = true,
      description = "Deletes a schedule. Its snapshots and backups stay.")
  static final class Delete extends Removal {}

  @Command(
      name = "run",
      mixinStandardHelpOptions = true,
      description =
          "Starts a run now. Its snapshots or backups count towards the schedule's retention.")
  static final class Run extends ObjectVerb {
    @Override
    protected void run(Api api) throws Failure, InterruptedException {
      print(api.call(Operations.runSchedule(name)), VIEW);
    }
  }

  @Command(
      name = "retry",
      mixinStandardHelpOptions = true,
      description =
          "Repeats a last run that had a problem, for the snapshots and backups that it missed, and"
              + " the drills that have failed.")
  static final class Retry extends ObjectVerb {
    @Override
    protected void run(Api api) throws Failure, InterruptedException {
      print(api.call(Operations.retrySchedule(name)), VIEW);
    }
  }

  @Command(
      name = "expiring",
      mixinStandardHelpOptions = true,
      description =
          "Lists the snapshots or backups that are deleted when the grace period after an edit"
              + " ends.")
  static final class Expiring extends ObjectVerb {
    @Override
    protected void run(Api api) throws Failure, InterruptedException {
      printList(api.call(Operations.listExpiring(name)), new HistoryView());
    }
  }

  @Command(
      name = "expire",
      mixinStandardHelpOptions = true,
      description =
          "Ends the grace period after an edit, and deletes what the schedule no longer keeps.")
  static final class Expire extends ObjectVerb {
    @Option(names = "--yes", description = "Do not ask for confirmation.")
    private boolean yes;

    @Override
    protected void run(Api api) throws Failure, InterruptedException {
      if (!yes) {
        Confirmation.ask(
            "Delete %d restore points of schedule %s now?"
                .formatted(api.call(Operations.listExpiring(name)).items().size(), name),
            "nothing was deleted");
      }
      print(api.call(Operations.expireSchedule(name)), VIEW);
    }
  }

  @Command(
      name = "set",
      mixinStandardHelpOptions = true,
      description = {
        "Creates or replaces a schedule.",
        "What the new rules no longer keep is deleted after 24 hours.",
        "With --cron, options that you leave out return to their defaults. Without, this is"
            + " 'update'.",
        "Example: ashlar schedule set nightly --cron '30 2 * * *' --namespace shop --target offsite"
            + " --keep 14"
      })
  static final class Put extends Change {
    @Override
    boolean replaces() {
      return options.areComplete();
    }
  }

  @Command(
      name = "update",
      mixinStandardHelpOptions = true,
      description = {
        "Changes the given fields of a schedule, and keeps the others.",
        "To turn a flag off, add =false. To clear a text, give ''.",
        "Example: ashlar schedule update nightly --keep 30"
      })
  static final class Update extends Change {
    @Override
    boolean replaces() {
      return false;
    }
  }

  abstract static class Change extends ObjectVerb {
    @Mixin ScheduleOptions options;

    abstract boolean replaces();

    @Override
    protected final void run(Api api) throws Failure, InterruptedException {
      ScheduleSpec spec =
          replaces()
              ? options.create()
              : options.applyTo(
                  existing(api, Operations.getSchedule(name), "--cron").spec().toBuilder());
      print(api.call(Operations.putSchedule(name, spec)), VIEW);
    }
  }

  @Command(
      name = "suspend",
      mixinStandardHelpOptions = true,
      description = "Stops schedules from creating or deleting anything.")
  static final class Suspend extends Switch {
    Suspend() {
      super(true);
    }
  }

  @Command(
      name = "resume",
      mixinStandardHelpOptions = true,
      description = "Lets suspended schedules create and delete again.")
  static final class Resume extends Switch {
    Resume() {
      super(false);
    }
  }

  abstract static class Switch extends Verb {
    @Parameters(arity = "1..*", paramLabel = "NAME", description = "Their names.")
    private List<String> names;

    private final boolean suspend;

    Switch(boolean suspend) {
      this.suspend = suspend;
    }

    @Override
    protected final void run(Api api) throws Failure, InterruptedException {
      for (String name : names) {
        ScheduleSpec spec = api.call(Operations.getSchedule(name)).spec();
        print(
            api.call(Operations.putSchedule(name, spec.toBuilder().suspend(suspend).build())),
            "schedule %s is %s\n".formatted(name, suspend ? "suspended" : "resumed"));
      }
    }
  }
}
