package io.ashlar.controller.status.operation;

import io.ashlar.controller.state.RefusedException;
import io.ashlar.env.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * Finds the operations that make no progress. Runs on every controller. One that holds no pod may
 * just be queued, so it counts only while something is known to block it.
 */
public final class StallDetector {
  public static final Duration INTERVAL = Duration.ofSeconds(30);
  public static final Duration LIMIT = Duration.ofMinutes(5);

  /** These wait for a user by design. */
  private static final Set<String> RESTING_PHASES =
      Set.of("standby", "demoted", "pending", "deleting");

  /**
   * @param doneBytes the most so far, since a job that keeps failing starts over
   */
  private record Progress(Operation operation, long doneBytes, long sinceNanos) {}

  private final Supplier<OperationService> services;
  private final Clock clock;
  private volatile Map<String, Progress> watched = Map.of();

  public StallDetector(Supplier<OperationService> services, Clock clock) {
    this.services = services;
    this.clock = clock;
  }

  /** Called periodically, by one thread. */
  public void step() {
    OperationService service = services.get();
    Map<String, Progress> next = new TreeMap<>();
    for (Operation operation :
        service
            .stored(OperationService.Visibility.ALL)
            .filter(it -> it.isRunning() && !RESTING_PHASES.contains(it.status().phase()))
            .toList()) {
      Optional<String> unavailable =
          Set.of(Operation.Kind.REPLACE, Operation.Kind.VERIFY).contains(operation.kind())
              ? Optional.empty()
              : service.unavailableVolume(operation);
      if (operation.holdsPods()
          || unavailable.isPresent()
          || !operation.status().message().isEmpty()) {
        Operation observed = observed(service, operation);
        next.put(
            operation.id(),
            progress(
                unavailable
                    .map(it -> observed.with(observed.status().waitingFor(it)))
                    .orElse(observed)));
      }
    }
    watched = next;
  }

  private static Operation observed(OperationService service, Operation operation) {
    try {
      return service.observed(operation);
    } catch (RefusedException failed) {
      return operation.with(operation.status().waitingFor(failed.getMessage()));
    }
  }

  private Progress progress(Operation now) {
    Progress before = watched.get(now.id());
    return before == null
            || !before.operation.status().phase().equals(now.status().phase())
            || now.status().doneBytes() > before.doneBytes
        ? new Progress(now, now.status().doneBytes(), clock.nanos())
        : new Progress(now, before.doneBytes, before.sinceNanos);
  }

  /** Any thread. */
  public List<Operation> stalled() {
    return watched.values().stream()
        .filter(it -> clock.nanos() - it.sinceNanos >= LIMIT.toNanos())
        .map(Progress::operation)
        .toList();
  }
}
