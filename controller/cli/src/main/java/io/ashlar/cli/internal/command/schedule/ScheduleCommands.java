package io.ashlar.cli.internal.command.schedule;

import io.ashlar.cli.internal.ExitCodes;
import io.ashlar.cli.internal.Failure;
import io.ashlar.cli.internal.client.Api;
import io.ashlar.cli.internal.client.binding.Call;
import io.ashlar.cli.internal.client.generated.Operations;
import io.ashlar.cli.internal.client.generated.Schedule;
import io.ashlar.cli.internal.client.generated.SchedulePage;
import io.ashlar.cli.internal.client.generated.ScheduleSpec;
import io.ashlar.cli.internal.command.Confirmation;
import io.ashlar.cli.internal.command.NamedResource;
import io.ashlar.cli.internal.view.HistoryView;
import io.ashlar.cli.internal.view.ScheduleView;
import io.ashlar.cli.internal.view.View;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code ashlar schedule}. */
@Command(
    name = "schedule",
    mixinStandardHelpOptions = true,
    description = "Manages recurring snapshots and backups.",
    subcommands = {
      NamedResource.Listing.class,
      NamedResource.Get.class,
      ScheduleCommands.Put.class,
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
  protected Call<SchedulePage> list() {
    return Operations.listSchedules();
  }

  @Override
  protected Call<Schedule> get(String name) {
    return Operations.getSchedule(name);
  }

  @Override
  protected Call<?> delete(String name) {
    return Operations.deleteSchedule(name);
  }

  @Command(
      name = "delete",
      mixinStandardHelpOptions = true,
      description = "Deletes a schedule. Its snapshots and backups stay.")
  static final class Delete extends Removal {}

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
        "Example: ashlar schedule set nightly --cron '30 2 * * *' --namespace shop --target offsite"
            + " --keep 14"
      })
  static final class Put extends ObjectVerb {

    @Option(
        names = "--cron",
        paramLabel = "TIMES",
        required = true,
        description = "Five cron fields, @hourly, @daily, @weekly, @monthly or '@every 10m'.")
    private String cron;

    @Option(names = "--time-zone", paramLabel = "ZONE", description = "Default: UTC.")
    private String timeZone;

    @Option(
        names = "--target",
        paramLabel = "NAME",
        description = "Back up to this target. Without it, take snapshots.")
    private String target;

    @Option(
        names = "--namespace",
        paramLabel = "NAME",
        description = "Select the claims in this namespace.")
    private String namespace;

    @Option(names = "--selector", paramLabel = "LABELS", description = "Select claims by label.")
    private String selector;

    @Option(
        names = "--volume",
        paramLabel = "VOLUME",
        description = "Select a volume by name or id, or by a prefix and *. Repeatable.")
    private List<String> volumes = new ArrayList<>();

    @Option(names = "--group", description = "Take all selected volumes at one instant.")
    private boolean group;

    @Option(
        names = "--keep",
        paramLabel = "N",
        description = "Keep the newest N of each volume. Required, unless a tier is given: then 1.")
    private Long keep;

    @Option(
        names = "--keep-hourly",
        paramLabel = "N",
        description = "Also keep the newest of each of N hours.")
    private Long keepHourly;

    @Option(
        names = "--keep-daily",
        paramLabel = "N",
        description = "Also keep the newest of each of N days.")
    private Long keepDaily;

    @Option(
        names = "--keep-weekly",
        paramLabel = "N",
        description = "Also keep the newest of each of N weeks.")
    private Long keepWeekly;

    @Option(
        names = "--keep-monthly",
        paramLabel = "N",
        description = "Also keep the newest of each of N months.")
    private Long keepMonthly;

    @Option(
        names = "--expire-deleted",
        paramLabel = "TIME",
        description =
            "Delete those of a deleted volume after this time, such as 30d. Default: never.")
    private String expireDeleted;

    @Option(
        names = "--skip-unchanged",
        description = "Keep no snapshot that equals the previous one.")
    private Boolean skipUnchanged;

    @Option(
        names = "--drill",
        paramLabel = "MODE",
        description =
            "Prove backups: verify downloads and checks them; restore also checks the file system,"
                + " on a scratch volume, and mount does so in place.")
    private String drill;

    @Option(
        names = "--drill-every",
        paramLabel = "N",
        description = "Drill every Nth backup. Default: 1.")
    private Long drillEvery;

    @Option(
        names = "--drill-key-secret",
        paramLabel = "NAME",
        description =
            "Secret in Ashlar's namespace with the wrapping key. Default: the cluster key or key"
                + " file.")
    private String drillKeySecret;

    @Option(names = "--suspend", description = "Neither create nor delete anything.")
    private boolean suspend;

    @Override
    protected void run(Api api) throws Failure, InterruptedException {
      if (Stream.of(keep, keepHourly, keepDaily, keepWeekly, keepMonthly)
          .allMatch(Objects::isNull)) {
        throw new Failure(
            ExitCodes.INVALID_USAGE,
            "the schedule does not say what to keep",
            "add --keep N, or a tier such as --keep-daily N");
      }
      ScheduleSpec spec =
          ScheduleSpec.builder()
              .cron(cron)
              .timeZone(timeZone)
              .target(target)
              .namespace(namespace)
              .selector(selector)
              .group(group)
              .keep(keep == null ? 1 : keep)
              .keepHourly(keepHourly)
              .keepDaily(keepDaily)
              .keepWeekly(keepWeekly)
              .keepMonthly(keepMonthly)
              .expireDeleted(expireDeleted)
              .skipUnchanged(skipUnchanged)
              .drill(drill)
              .drillEvery(drillEvery)
              .drillKeySecret(drillKeySecret)
              .suspend(suspend)
              .volumes(volumes)
              .build();
      print(api.call(Operations.putSchedule(name, spec)), VIEW);
    }
  }
}
