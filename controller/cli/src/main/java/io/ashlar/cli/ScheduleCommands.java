package io.ashlar.cli;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ashlar.cli.Failures.Failure;
import java.util.ArrayList;
import java.util.List;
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
      ScheduleCommands.Delete.class
    })
final class ScheduleCommands extends NamedResource {
  private static final View VIEW =
      FieldsView.of(
          "NAME=/name",
          "CRON=/spec/cron",
          "TARGET=/spec/target",
          "KEEP=/spec/keep",
          "LAST=/lastRunAt",
          "NEXT=/nextRunAt",
          "MESSAGE=/message");

  ScheduleCommands() {
    super("schedule", "/schedules", VIEW);
  }

  @Command(
      name = "delete",
      mixinStandardHelpOptions = true,
      description = "Deletes a schedule. Its snapshots and backups stay.")
  static final class Delete extends Removal {}

  @Command(
      name = "set",
      mixinStandardHelpOptions = true,
      description = {
        "Creates or replaces a schedule.",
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
        required = true,
        description = "How many to keep of each volume; older ones are deleted.")
    private int keep;

    @Option(names = "--suspend", description = "Neither create nor delete anything.")
    private boolean suspend;

    @Override
    void run(Api api) throws Failure, InterruptedException {
      ObjectNode spec =
          object()
              .put("cron", cron)
              .put("timeZone", timeZone)
              .put("target", target)
              .put("namespace", namespace)
              .put("selector", selector)
              .put("group", group)
              .put("keep", keep)
              .put("suspend", suspend);
      volumes.forEach(spec.putArray("volumes")::add);
      print(api.ask("PUT", resource.path(name), spec), VIEW);
    }
  }
}
