package io.ashlar.controller.sim;

import io.ashlar.controller.state.Exclusion.Stage;
import io.ashlar.controller.status.operation.Operation;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Assigns the pairs of operation stage and fault to the seeds in turn, and likewise the kinds of
 * operation to cancel. A seed fails unless its own occur, so any {@link #SEEDS} consecutive seeds
 * that pass have covered all.
 */
final class Coverage {
  record Pair(Stage stage, Fault fault) {
    @Override
    public String toString() {
      return stage + "/" + fault;
    }
  }

  private static final int PAIRS_PER_SEED = 3;

  /** An application's volumes are raw. {@link RepairTest} has the faults meet a repair. */
  static final List<Stage> STAGES =
      Stream.of(Stage.values()).filter(it -> it != Stage.REPAIRING).toList();

  private static final List<Fault> FAULTS = List.of(Fault.values());

  static final int PAIRS = STAGES.size() * FAULTS.size();
  static final int SEEDS = Math.ceilDiv(PAIRS, PAIRS_PER_SEED);

  /** A volume cannot shrink, and the CLI cancels migrations. */
  static final List<Operation.Kind> CANCELLABLE =
      Stream.of(Operation.Kind.values())
          .filter(it -> it != Operation.Kind.RESIZE && it != Operation.Kind.MIGRATE)
          .toList();

  private Coverage() {}

  /** Neighbours differ in both stage and fault, so that a few seeds already vary. */
  static List<Pair> pairsOf(long seed) {
    return IntStream.range(0, PAIRS_PER_SEED)
        .map(it -> Math.floorMod(seed * PAIRS_PER_SEED + it, PAIRS))
        .mapToObj(Coverage::pair)
        .toList();
  }

  private static Pair pair(int index) {
    int stage = index % STAGES.size();
    int fault = (index / STAGES.size() + 4 * stage) % FAULTS.size();
    return new Pair(STAGES.get(stage), FAULTS.get(fault));
  }

  static Operation.Kind kindToCancel(long seed) {
    return CANCELLABLE.get(Math.floorMod(seed, CANCELLABLE.size()));
  }

  static boolean isPair(String counter) {
    return counter.contains("/");
  }

  static String report(Set<String> counters) {
    return "pairs of stage and fault: %d of %d"
        .formatted(counters.stream().filter(Coverage::isPair).count(), PAIRS);
  }
}
