package io.ashlar.cli.command.schedule;

import io.ashlar.cli.client.generated.ScheduleSpec;
import io.ashlar.cli.support.ExitCodes;
import io.ashlar.cli.support.Failure;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** The fields of a schedule as options. Each is null unless it is given. */
final class ScheduleOptions {

  @Option(
      names = "--cron",
      paramLabel = "TIMES",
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
      names = {"-n", "--namespace"},
      paramLabel = "NAME",
      description = "Select the claims in this namespace.")
  private String namespace;

  @Option(
      names = {"-l", "--selector"},
      paramLabel = "LABELS",
      description = "Select claims by label.")
  private String selector;

  @Option(
      names = "--volume",
      paramLabel = "VOLUME",
      description =
          "Select a volume by name, id or NAMESPACE/CLAIM, or by a prefix and *. Repeatable.")
  private List<String> volumes;

  @Option(
      names = "--group",
      description = "Take all selected volumes at one instant. Default: those of each pod.")
  private Boolean group;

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
      paramLabel = "verify|mount|restore",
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
  private Boolean suspend;

  /** Whether they describe a whole schedule. */
  boolean areComplete() {
    return cron != null;
  }

  /** Options that are not given have their defaults. */
  ScheduleSpec create() throws Failure {
    if (Stream.of(keep, keepHourly, keepDaily, keepWeekly, keepMonthly).allMatch(Objects::isNull)) {
      throw new Failure(
          ExitCodes.INVALID_USAGE,
          "the schedule does not say what to keep",
          "add --keep N, or a tier such as --keep-daily N");
    }
    return applyTo(ScheduleSpec.builder().keep(1L));
  }

  /** Sets the given options, and clears the fields that they rule out. */
  ScheduleSpec applyTo(ScheduleSpec.Builder spec) {
    if (volumes != null) {
      spec.namespace(null).selector(null);
    }
    if (Stream.of(namespace, selector).anyMatch(it -> it != null && !it.isEmpty())) {
      spec.volumes(null);
    }
    if ("".equals(drill)) {
      spec.drillEvery(null).drillKeySecret(null);
    }
    Optional.ofNullable(cron).ifPresent(spec::cron);
    Optional.ofNullable(timeZone).ifPresent(spec::timeZone);
    Optional.ofNullable(target).ifPresent(spec::target);
    Optional.ofNullable(namespace).ifPresent(spec::namespace);
    Optional.ofNullable(selector).ifPresent(spec::selector);
    Optional.ofNullable(volumes).ifPresent(spec::volumes);
    Optional.ofNullable(group).ifPresent(spec::group);
    Optional.ofNullable(keep).ifPresent(spec::keep);
    Optional.ofNullable(keepHourly).ifPresent(spec::keepHourly);
    Optional.ofNullable(keepDaily).ifPresent(spec::keepDaily);
    Optional.ofNullable(keepWeekly).ifPresent(spec::keepWeekly);
    Optional.ofNullable(keepMonthly).ifPresent(spec::keepMonthly);
    Optional.ofNullable(expireDeleted).ifPresent(spec::expireDeleted);
    Optional.ofNullable(skipUnchanged).ifPresent(spec::skipUnchanged);
    Optional.ofNullable(drill).ifPresent(spec::drill);
    Optional.ofNullable(drillEvery).ifPresent(spec::drillEvery);
    Optional.ofNullable(drillKeySecret).ifPresent(spec::drillKeySecret);
    Optional.ofNullable(suspend).ifPresent(spec::suspend);
    return spec.build();
  }
}
