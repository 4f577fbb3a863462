package io.ashlar.controller.api.backup;

import io.ashlar.controller.cluster.history.HeldPoint;
import io.ashlar.controller.cluster.history.RestorePoint;
import io.ashlar.controller.state.BackupRecord;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** A restore point with its holds. history.yaml says what the fields mean. */
record PointJson(
    String id,
    String kind,
    String name,
    String volume,
    Optional<String> time,
    Optional<String> target,
    String state,
    List<HoldJson> holds) {
  record HoldJson(String reason, Optional<String> by, Optional<String> until) {}

  /**
   * @param forTenant who must not learn the names of other volumes or of schedules
   */
  static PointJson of(HeldPoint held, boolean discarded, boolean forTenant) {
    RestorePoint point = held.point();
    String state =
        point.isReadable()
            ? (discarded ? "discarded" : "ready")
            : point.backup().orElseThrow().damaged() ? "damaged" : "running";
    return new PointJson(
        point.id(),
        word(point.kind()),
        point.name(),
        point.volume(),
        Optional.of(point.millis())
            .filter(_ -> point.kind() != RestorePoint.Kind.VOLUME)
            .map(it -> Instant.ofEpochMilli(it).toString()),
        point.backup().map(BackupRecord::target),
        state,
        held.holds().stream()
            .map(it ->
                new HoldJson(
                    word(it.kind()),
                    Optional.of(it.by()).filter(by -> !by.isEmpty() && !forTenant),
                    it.untilMillis().map(BackupJson::time)))
            .toList());
  }

  private static String word(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
