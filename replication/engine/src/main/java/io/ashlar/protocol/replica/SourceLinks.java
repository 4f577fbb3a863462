package io.ashlar.protocol.replica;

import io.ashlar.wire.Message.Source;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A sweep's connections to its sources. They last for the attempt and are reopened after a failure,
 * so losing a source costs only its requests in flight. Loop thread only.
 */
final class SourceLinks {
  /** How long a request waits for a source to become reachable. */
  private static final long WAIT_NANOS_MAX = 10_000_000_000L;

  /** How long the sources in this zone get to connect, before others are used. */
  private static final long NEAR_WAIT_NANOS = 2_000_000_000L;

  private record Waiter(Set<Long> excluded, long since, Consumer<Optional<SourceLink>> then) {}

  private final SweepContext context;
  private final Map<Source, SourceLink> links = new LinkedHashMap<>();
  private final List<Waiter> waiting = new ArrayList<>();
  private Set<Long> near = Set.of();
  private long nearSince;

  SourceLinks(SweepContext context) {
    this.context = context;
  }

  void update(List<Source> sources) {
    for (Source known : List.copyOf(links.keySet())) {
      if (!sources.contains(known)) {
        links.remove(known).fail("no longer in sync");
      }
    }
    sources.forEach(source -> links.computeIfAbsent(source, this::connect));
  }

  /** Other sources then serve only what those in the mask cannot. */
  void prefer(List<Source> sources, long nearMask) {
    Set<Long> next =
        IntStream.range(0, sources.size())
            .filter(i -> (nearMask & 1L << i) != 0)
            .mapToObj(i -> sources.get(i).replica())
            .collect(Collectors.toSet());
    if (!next.equals(near)) {
      near = next;
      nearSince = context.clock().nanos();
    }
  }

  private boolean isNear(SourceLink link) {
    return near.contains(link.replica());
  }

  private SourceLink connect(Source source) {
    SourceLink link = new SourceLink(context, source, this::retryWaiting);
    context.effects().connect(source, link);
    return link;
  }

  /**
   * Chooses the least loaded source that is not excluded; empty if none is or becomes reachable.
   */
  void choose(Set<Long> excluded, Consumer<Optional<SourceLink>> then) {
    serve(new Waiter(excluded, context.clock().nanos(), then));
  }

  private void serve(Waiter waiter) {
    List<SourceLink> allowed =
        links.values().stream().filter(link -> !waiter.excluded.contains(link.replica())).toList();
    boolean connecting = context.clock().nanos() - nearSince < NEAR_WAIT_NANOS;
    boolean onlyNear =
        allowed.stream().anyMatch(link -> isNear(link) && (connecting || link.isOpen()));
    Optional<SourceLink> best =
        allowed.stream()
            .filter(SourceLink::isOpen)
            .filter(link -> !onlyNear || isNear(link))
            .min(Comparator.comparingInt(SourceLink::load));
    if (best.isPresent()
        || allowed.isEmpty()
        || context.clock().nanos() - waiter.since >= WAIT_NANOS_MAX) {
      waiter.then.accept(best);
    } else {
      waiting.add(waiter);
    }
  }

  private void retryWaiting() {
    List<Waiter> all = List.copyOf(waiting);
    waiting.clear();
    all.forEach(this::serve);
  }

  void tick() {
    List.copyOf(links.values()).forEach(SourceLink::checkProgress);
    links.replaceAll((source, link) -> link.mayReconnect() ? connect(source) : link);
    retryWaiting();
  }

  void close() {
    waiting.clear();
    update(List.of());
  }
}
