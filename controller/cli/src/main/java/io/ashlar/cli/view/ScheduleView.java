package io.ashlar.cli.view;

import io.ashlar.cli.client.binding.ApiObject;
import io.ashlar.cli.client.generated.Schedule;
import io.ashlar.cli.client.generated.ScheduleSpec;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Schedules as text. */
public final class ScheduleView extends FieldsView<Schedule> {
  @Override
  public List<String> columns() {
    return List.of("NAME", "CRON", "TARGET", "KEEP", "LAST", "NEXT", "MESSAGE");
  }

  @Override
  List<String> cells(Schedule schedule) {
    ScheduleSpec spec = schedule.spec();
    return List.of(
        schedule.name(),
        spec.cron(),
        spec.target().orElse(""),
        kept(spec),
        schedule.lastRunAt().orElse(""),
        spec.suspend().orElse(false) ? "suspended" : schedule.nextRunAt().orElse(""),
        schedule.message().isEmpty() ? schedule.warning().orElse("") : schedule.message());
  }

  @Override
  List<ApiObject> parts(Schedule schedule) {
    return List.of(schedule, schedule.spec());
  }

  /** Such as 60+24h+7d. */
  private static String kept(ScheduleSpec spec) {
    return Stream.of(
            spec.keep().map(Object::toString),
            spec.keepHourly().map(it -> it + "h"),
            spec.keepDaily().map(it -> it + "d"),
            spec.keepWeekly().map(it -> it + "w"),
            spec.keepMonthly().map(it -> it + "mo"))
        .flatMap(Optional::stream)
        .collect(Collectors.joining("+"));
  }
}
