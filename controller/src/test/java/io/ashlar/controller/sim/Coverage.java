package io.ashlar.controller.sim;

import io.ashlar.controller.state.internal.Exclusion;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Which faults have struck during which stages of operations. */
final class Coverage {
  private Coverage() {}

  static String pair(Exclusion.Stage stage, Fault fault) {
    return stage + "/" + fault;
  }

  static boolean isPair(String counter) {
    return counter.contains("/");
  }

  static String report(Set<String> counters) {
    StringBuilder text =
        new StringBuilder(
            "pairs of stage and fault: %d of %d%n"
                .formatted(
                    counters.stream().filter(Coverage::isPair).count(),
                    Exclusion.Stage.values().length * Fault.values().length));
    for (Exclusion.Stage stage : Exclusion.Stage.values()) {
      List<Fault> missing =
          Stream.of(Fault.values()).filter(it -> !counters.contains(pair(stage, it))).toList();
      if (!missing.isEmpty()) {
        text.append("  %s has not met %s%n".formatted(stage, missing));
      }
    }
    return text.toString();
  }
}
