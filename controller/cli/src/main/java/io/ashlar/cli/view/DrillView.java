package io.ashlar.cli.view;

import io.ashlar.cli.client.generated.Drill;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/** Restore drills as text. */
public final class DrillView extends FieldsView<Drill> {
  @Override
  public List<String> columns() {
    return List.of("VOLUME", "SCHEDULE", "MODE", "STATE", "PROVEN", "MESSAGE");
  }

  @Override
  List<String> cells(Drill drill) {
    return List.of(
        drill.claim().isEmpty() ? drill.volumeName() : drill.namespace() + "/" + drill.claim(),
        drill.schedule(),
        drill.mode(),
        drill.state().text() + (drill.overdue() ? ", overdue" : ""),
        drill.provenAt().map(DrillView::ago).orElse("never"),
        drill.message());
  }

  /** Such as 3h ago. */
  static String ago(String time) {
    Duration age = Duration.between(Instant.parse(time), Instant.now());
    if (age.toDays() >= 2) {
      return age.toDays() + "d ago";
    }
    return age.toHours() >= 2 ? age.toHours() + "h ago" : Math.max(0, age.toMinutes()) + "m ago";
  }
}
