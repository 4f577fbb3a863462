package io.ashlar.controller.state.backup;

import java.util.List;
import java.util.Optional;

/** Creates a {@link ScheduleSpec} with defaults for what most tests do not vary. */
public final class TestScheduleSpecs {
  private TestScheduleSpecs() {}

  public static ScheduleSpec of(
      String cron,
      String timeZone,
      String target,
      String namespace,
      String selector,
      List<String> volumes,
      Boolean group,
      Integer keep,
      Boolean suspend) {
    return new ScheduleSpec(
        cron,
        timeZone,
        target,
        namespace,
        selector,
        volumes,
        group,
        keep,
        suspend,
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty());
  }
}
