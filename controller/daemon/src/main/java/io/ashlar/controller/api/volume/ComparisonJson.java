package io.ashlar.controller.api.volume;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.ashlar.controller.state.Comparison;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.model.Blocks;
import io.ashlar.model.ComparisonProgress;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Whether a volume's replicas are identical; comparison.yaml describes the fields. */
@JsonInclude(JsonInclude.Include.NON_NULL)
record ComparisonJson(
    String state,
    Long doneBytes,
    String identicalAt,
    String repairedAt,
    Long unreadableBytes,
    Difference difference) {

  record Difference(long blocks, long volumeBlocks, boolean complete, List<Replica> replicas) {}

  @JsonInclude(JsonInclude.Include.NON_NULL)
  record Replica(String node, long missingBlocks) {}

  /** Null for a single replica. */
  static ComparisonJson of(VolumeRecord record) {
    Comparison state = Comparison.of(record);
    if (record.comparison().isEmpty()
        || (record.membership().members().size() < 2 && state.difference().isEmpty())) {
      return null;
    }
    long unreadable = state.last().unreadableExtents() * Blocks.EXTENT_BYTES;
    Optional<Long> doneBytes =
        state
            .run()
            .map(it -> it.progress().cursor() * Blocks.EXTENT_BYTES)
            .map(bytes -> Math.min(bytes, record.spec().sizeBytes()));
    return new ComparisonJson(
        activity(record, state),
        doneBytes.orElse(null),
        time(state.last().identicalMillis()),
        time(state.repair().map(Comparison.Repair::atMillis).orElse(0L)),
        unreadable > 0 ? unreadable : null,
        state.difference().map(it -> difference(record, it)).orElse(null));
  }

  private static String activity(VolumeRecord record, Comparison state) {
    if (state.run().isPresent()) {
      return "running";
    }
    if (state.isRepairing()) {
      return "repairing";
    }
    return state.unverified().stream().anyMatch(it -> record.membership().member(it).isPresent())
        ? "pending"
        : "idle";
  }

  private static Difference difference(VolumeRecord record, ComparisonProgress found) {
    return new Difference(
        found.differingBlocks(),
        found.volumeBlocks(),
        found.isFinished(),
        found.sides().stream()
            .map(side -> new Replica(node(record, side.replica()), side.missingBlocks()))
            .toList());
  }

  private static String node(VolumeRecord record, long replica) {
    return record.membership().member(replica).map(it -> it.node().value()).orElse(null);
  }

  private static String time(long millis) {
    return millis == 0 ? null : Instant.ofEpochMilli(millis).toString();
  }
}
