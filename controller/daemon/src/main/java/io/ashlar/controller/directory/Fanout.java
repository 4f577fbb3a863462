package io.ashlar.controller.directory;

import io.ashlar.controller.platform.Platform;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** Calls to several nodes at the same time; waits for all. */
public final class Fanout {
  private Fanout() {}

  /** One call; agents' own deadlines bound it. */
  @FunctionalInterface
  public interface Call<T> {
    void run(T target) throws AgentException;
  }

  /** The outcome of each target's call, in the order of the targets: empty if it succeeded. */
  public static <T> Map<T, Optional<AgentException>> toAll(
      Platform platform, List<T> targets, Call<T> call) {
    Map<T, Optional<AgentException>> outcomes = new LinkedHashMap<>();
    List<Supplier<Map.Entry<T, Optional<AgentException>>>> calls = new ArrayList<>();
    for (T target : targets) {
      outcomes.put(target, Optional.empty());
      calls.add(() -> Map.entry(target, outcome(target, call)));
    }
    platform
        .concurrently(calls, _ -> false)
        .forEach(it -> outcomes.put(it.getKey(), it.getValue()));
    return outcomes;
  }

  private static <T> Optional<AgentException> outcome(T target, Call<T> call) {
    try {
      call.run(target);
      return Optional.empty();
    } catch (AgentException failed) {
      return Optional.of(failed);
    }
  }
}
