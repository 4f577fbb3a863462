package io.ashlar.node.attach;

import io.ashlar.model.NodeId;
import io.ashlar.model.VolumeId;
import io.ashlar.protocol.PowerLossWait;
import io.ashlar.runtime.VolumeCoordinator;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Optional;
import java.util.stream.Collectors;

/** Explains a {@link PowerLossWait} in the error of a mount. */
final class PowerLossNotice {
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("HH:mm:ss 'UTC'").withZone(ZoneOffset.UTC);

  private PowerLossNotice() {}

  /** Empty unless the coordinator waits. Its loop only. */
  static Optional<String> of(VolumeId volume, VolumeCoordinator coordinator) {
    return coordinator
        .machine()
        .powerLossWait()
        .map(wait -> text(volume, wait, Instant.now().plusNanos(coordinator.nanosLeft(wait))));
  }

  /** The time is absolute, so that the text stays true in an event, and repeats are merged. */
  private static String text(VolumeId volume, PowerLossWait wait, Instant end) {
    String nodes = wait.missing().stream().map(NodeId::value).collect(Collectors.joining(", "));
    return ("volume %1$s waits for %2$s until %3$s, because every reachable replica lost power."
            + " Continuing without %2$s keeps all flushed (fsynced) data and discards unflushed"
            + " writes that survived only there%4$s. To continue now: ashlar volume stop-waiting"
            + " %1$s --yes")
        .formatted(
            volume,
            nodes,
            TIME.format(end),
            wait.inUse() ? "; the existing mount then gets I/O errors" : "");
  }
}
