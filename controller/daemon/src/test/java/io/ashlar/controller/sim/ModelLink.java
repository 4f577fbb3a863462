package io.ashlar.controller.sim;

import io.ashlar.control.v1.CompareAndSetRequest;
import io.ashlar.controller.SimController;
import io.ashlar.controller.metadata.ClusterStore;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.network.LinkQuality;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** The gray failures of a node's link to the storage network, and what probes measure of them. */
final class ModelLink {
  enum Fault {
    NONE,
    ISOLATED,
    ONE_PEER,
    OUTGOING,
    INCOMING,
    FLAPPING,
    LOSS,
    MTU
  }

  private static final Duration REQUEST_DELAY = Duration.ofSeconds(3);

  Fault fault = Fault.NONE;

  /**
   * As when the daemon has no file descriptor left: probes fail, and established connections work.
   */
  boolean refusesNewConnections;

  /** The other end, for {@link Fault#ONE_PEER}. */
  ModelLink peer;

  /** Heartbeats take the same link if there is no separate storage network. */
  Predicate<SimController> reachesController = _ -> true;

  private final World world;
  private final Map<CompareAndSetRequest, Long> delayed = new LinkedHashMap<>();

  ModelLink(World world) {
    this.world = world;
  }

  private boolean either(ModelLink other, Fault wanted) {
    return fault == wanted || other.fault == wanted;
  }

  private boolean connectsTo(ModelLink other) {
    return !either(other, Fault.ISOLATED)
        && fault != Fault.OUTGOING
        && other.fault != Fault.INCOMING
        && !(fault == Fault.ONE_PEER && peer == other)
        && !(other.fault == Fault.ONE_PEER && other.peer == this);
  }

  boolean carriesWritesTo(ModelLink other) {
    return connectsTo(other)
        && !either(other, Fault.MTU)
        && !(either(other, Fault.FLAPPING)
            && Duration.ofNanos(world.loop.now()).toSeconds() % 7 < 4);
  }

  LinkQuality measure(ModelLink other) {
    if (refusesNewConnections || other.refusesNewConnections) {
      return new LinkQuality(false, 0, 0, List.of(1), 0, false);
    }
    return new LinkQuality(
        connectsTo(other),
        either(other, Fault.LOSS) ? 0.03 : 0,
        100,
        either(other, Fault.FLAPPING)
            ? List.of(1, 8, 15)
            : connectsTo(other) ? List.of() : List.of(1),
        9000,
        either(other, Fault.MTU));
  }

  /** Whether the request times out for its sender, and lands later. */
  boolean delays(CompareAndSetRequest request) {
    boolean delays = fault != Fault.NONE && world.random.nextBoolean();
    if (delays) {
      delayed.put(request, world.loop.now());
    }
    return delays;
  }

  /** Returns whether any request has landed. */
  boolean deliverDelayed() {
    List<CompareAndSetRequest> due =
        delayed.keySet().stream()
            .filter(it -> world.loop.since(delayed.get(it)).compareTo(REQUEST_DELAY) >= 0)
            .toList();
    for (CompareAndSetRequest request : due) {
      delayed.remove(request);
      world.count("late_requests");
      try {
        world.compareAndSet(request);
      } catch (RefusedException | ClusterStore.StoreException refused) {
        world.count("late_requests_refused");
      }
    }
    return !due.isEmpty();
  }
}
