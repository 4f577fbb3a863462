package io.ashlar.controller.status.health;

import io.ashlar.controller.platform.orchestrator.Events;
import io.ashlar.controller.platform.orchestrator.Events.Notice;
import io.ashlar.controller.state.HealthReport;
import io.ashlar.controller.state.VolumeFault;
import io.ashlar.controller.state.VolumeFault.Kind;
import io.ashlar.controller.state.VolumeSummary.State;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The events that a change of a volume's health deserves. Pure. */
final class HealthTransitions {
  private HealthTransitions() {}

  /**
   * @param before empty if the volume was healthy or unknown
   * @param awaitingReports an unverified replica is expected, and no news
   */
  static List<Notice> between(
      Optional<HealthReport> before, HealthReport now, boolean awaitingReports) {
    List<Notice> notices = new ArrayList<>();
    String count = "%d of %d replicas are in sync".formatted(now.available(), now.copies());
    if (now.impaired()
        && before
            .filter(old -> old.state() == now.state() && old.available() <= now.available())
            .isEmpty()) {
      notices.add(
          new Notice(
              now.state() == State.BLOCKED ? Events.Severity.ERROR : Events.Severity.WARNING,
              "Volume" + now.state().text(),
              count + ": " + now.message()));
    }
    if (!before.map(HealthReport::receiving).orElse(List.of()).containsAll(now.receiving())) {
      notices.add(
          Events.normal("VolumeResyncing", "Resyncing to %s", HealthReport.names(now.receiving())));
    }
    if (now.isInSync() && isSound(now) && before.filter(old -> !isSound(old)).isPresent()) {
      notices.add(Events.normal("VolumeRecovered", "%s", count));
    }
    for (VolumeFault fault : now.faults()) {
      boolean expected = awaitingReports && fault.kind() == Kind.UNVERIFIED;
      if (!expected && before.filter(old -> old.has(fault.kind())).isEmpty()) {
        notices.add(
            new Notice(severity(fault.kind()), "Volume" + fault.kind().reason(), fault.detail()));
      }
    }
    return notices;
  }

  private static boolean isSound(HealthReport health) {
    return !health.impaired()
        && Stream.of(
                Kind.DATA_LOST,
                Kind.CORRUPT_BLOCKS,
                Kind.UNVERIFIED,
                Kind.STALLED,
                Kind.QUARANTINED,
                Kind.REPLICAS_DIFFER)
            .noneMatch(health::has);
  }

  private static Events.Severity severity(Kind kind) {
    return switch (kind) {
      case REPLICA_MISSING, CORRUPT_BLOCKS, UNVERIFIED -> Events.Severity.WARNING;
      default -> Events.Severity.ERROR;
    };
  }
}
