package io.ashlar.cli.internal.view;

import io.ashlar.cli.internal.client.binding.ApiObject;
import io.ashlar.cli.internal.client.generated.Schedule;
import io.ashlar.cli.internal.client.generated.ScheduleSpec;
import java.util.List;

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
        spec.keep().map(Object::toString).orElse(""),
        schedule.lastRunAt().orElse(""),
        schedule.nextRunAt().orElse(""),
        schedule.message());
  }

  @Override
  List<ApiObject> parts(Schedule schedule) {
    return List.of(schedule, schedule.spec());
  }
}
