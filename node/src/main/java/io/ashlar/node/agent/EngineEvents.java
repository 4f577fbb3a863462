package io.ashlar.node.agent;

import io.ashlar.model.VolumeId;
import java.util.List;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Receives the engine's events ({@code event=NAME key=value ...}): logs each at its severity, and
 * records those that the controller must hear of. Called on the data loop.
 */
public final class EngineEvents implements BiConsumer<VolumeId, String> {
  private static final Logger LOG = LoggerFactory.getLogger("io.ashlar.events");

  /** A coordinator passes through FENCED on an orderly close too. */
  private static final List<String> ORDERLY_ENDS =
      List.of("\"closed\"", "\"closed while opening\"", "\"the volume is deleted\"");

  private final VolumeProblems problems;

  public EngineEvents(VolumeProblems problems) {
    this.problems = problems;
  }

  @Override
  public void accept(VolumeId volume, String event) {
    String[] parts = event.split(" ", 2);
    String name = parts[0].substring(parts[0].indexOf('=') + 1);
    String fields = parts.length > 1 ? parts[1] : "";
    LOG.atLevel(severity(name, fields)).log("volume={} {}", volume, event);
    switch (name) {
      case "block_lost", "data_lost" ->
          problems.dataLost(volume, "blocks have no intact replica: " + fields);
      case "out_of_space" -> problems.outOfSpace(volume, "a pool is full: " + fields);
      case "tail_not_compared" -> problems.tailUnverified(volume, fields);
      case "all_lost_power" -> {
        if (fields.contains(" of=1 ")) { // of several, the one with the longest log is chosen
          problems.tailUnverified(volume, fields);
        }
      }
      default -> {}
    }
  }

  private static Level severity(String name, String fields) {
    return switch (name) {
      case "block_lost", "data_lost" -> Level.ERROR;
      case "all_lost_power",
          "clone_waits",
          "member_failed",
          "member_removed",
          "member_slow",
          "out_of_space",
          "part_lost",
          "power_loss_wait",
          "power_loss_wait_stopped",
          "resync_differs",
          "resync_given_up",
          "source_damaged",
          "source_gone",
          "tail_not_compared",
          "unclean" ->
          Level.WARN;
      case "coordinator" -> isFenced(fields) ? Level.WARN : Level.INFO;
      default -> Level.INFO;
    };
  }

  private static boolean isFenced(String fields) {
    return fields.contains(" to=FENCED ") && ORDERLY_ENDS.stream().noneMatch(fields::endsWith);
  }
}
