package io.ashlar.runtime;

import io.ashlar.model.CloneLink;
import io.ashlar.model.CloneSource;
import io.ashlar.model.ReplicaMeta;
import io.ashlar.model.Snapshot;
import io.ashlar.model.Version;
import io.ashlar.model.VolumeId;
import io.ashlar.protocol.machine.ReplicaMachine;
import io.ashlar.quarantine.Culprit;
import io.ashlar.runtime.ClonedStore.SourceState;
import io.ashlar.store.ReplicaStore;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;

/** The clones in one pool, and the state of the replicas that they read. Loop thread only. */
final class PoolClones implements ClonedStore.Sources {
  private static final Comparator<Snapshot> OLDEST_FIRST =
      Comparator.comparingInt(Snapshot::number).thenComparingLong(Snapshot::version);

  private record Clone(ReplicaMachine machine, ClonedStore store, CloneHydrator hydrator) {}

  private final NodePorts ports;
  private final Map<VolumeId, ReplicaMachine> machines;
  private final Map<VolumeId, ReplicaStore> stores;
  private final HydrationBudget budget;
  private final Predicate<VolumeId> isQuarantined;
  private final Map<VolumeId, Clone> clones = new TreeMap<>();
  private final Map<VolumeId, SourceState> lastStates = new HashMap<>();

  /** The maps are the host's, and have all replicas of the pool. */
  PoolClones(
      NodePorts ports,
      Map<VolumeId, ReplicaMachine> machines,
      Map<VolumeId, ReplicaStore> stores,
      Predicate<VolumeId> isQuarantined) {
    this.isQuarantined = isQuarantined;
    this.ports = ports;
    this.machines = machines;
    this.stores = stores;
    this.budget = new HydrationBudget(ports.clock(), ports.timers());
  }

  /**
   * @param quarantined it copies nothing, but its source is kept for it
   */
  void add(
      ReplicaStore own,
      long hydrationDelayNanos,
      boolean quarantined,
      Function<ReplicaStore, ReplicaMachine> host) {
    ClonedStore store = new ClonedStore(own, this, ports.pool());
    ReplicaMachine machine = host.apply(store);
    Culprit culprit = Culprit.replica(own.meta().volume());
    NodePorts blamed =
        ports.on(
            culprit.timers(ports.timers()),
            ports.workers(),
            ports.connector(),
            ports.records(),
            ports.pool());
    CloneHydrator hydrator =
        new CloneHydrator(blamed, machine, new BlamedStore(own, culprit), store, this, budget);
    clones.put(own.meta().volume(), new Clone(machine, store, hydrator));
    if (quarantined) {
      hydrator.stop();
    } else {
      hydrator.start(hydrationDelayNanos);
    }
  }

  void remove(VolumeId volume) {
    lastStates.remove(volume);
    Optional.ofNullable(clones.remove(volume)).ifPresent(it -> it.hydrator.stop());
  }

  void stop() {
    clones.values().forEach(it -> it.hydrator.stop());
  }

  /** A coordinator learns only from a new handshake whether a replica is complete. */
  void tick(long nowNanos) {
    clones.forEach((volume, clone) -> {
      SourceState state = clone.store.sourceState();
      if (state.isPending() || !clone.machine.ready() || clone.machine.meta().source().isEmpty()) {
        return;
      }
      if (state != lastStates.getOrDefault(volume, SourceState.HERE)) {
        lastStates.put(volume, state);
        ports
            .log()
            .accept(
                volume,
                "event=source_%s source=%s"
                    .formatted(
                        state.name().toLowerCase(Locale.ROOT),
                        clone.machine.meta().source().get().volume()));
        clone.machine.partLost();
      }
      Culprit.replica(volume).run(() -> clone.store.checkSharedBlocks(nowNanos));
    });
  }

  @Override
  public void readFailed(VolumeId volume) {
    ports.timers().after(0, () -> find(volume).ifPresent(it -> it.machine.partLost()));
  }

  private Optional<Clone> find(VolumeId volume) {
    return Optional.ofNullable(clones.get(volume));
  }

  /**
   * Whether the volume's replica accepts no connection for now. A resync would end the link,
   * whereas the source's own resync restores it for all clones.
   */
  boolean awaitsSource(VolumeId volume) {
    return find(volume)
        .flatMap(it -> it.machine.meta().source())
        .filter(
            it -> state(it).isPending() || (it.isShared() && state(it) == SourceState.INCOMPLETE))
        .isPresent();
  }

  boolean readsQuarantined(VolumeId volume) {
    Clone clone = clones.get(volume);
    return clone != null && clone.store.sourceState() == SourceState.QUARANTINED;
  }

  boolean isDeferred(VolumeId volume) {
    return find(volume).filter(it -> it.hydrator.isDeferred()).isPresent();
  }

  void startHydration(VolumeId volume) {
    find(volume).ifPresent(it -> it.hydrator.endDeferral("requested"));
  }

  /**
   * The volume's snapshots that clones read although they are not wanted. Full clones then hydrate.
   * Linked ones wait for the controller, which knows whether their copies fit.
   */
  List<CloneSource> retain(VolumeId volume, List<Snapshot> wanted) {
    List<CloneSource> retained = new ArrayList<>();
    clones.forEach((id, clone) ->
        clone
            .store
            .meta()
            .source()
            .filter(it -> it.volume().equals(volume) && !wanted.contains(it.snapshot()))
            .filter(it -> state(it) == SourceState.HERE || state(it).isPending())
            .ifPresent(it -> {
              retained.add(it);
              if (!it.isShared()) {
                ports.timers().after(0, () -> startHydration(id));
              }
            }));
    return retained;
  }

  Map<Snapshot, Boolean> sharedSnapshots(VolumeId volume) {
    Map<Snapshot, Boolean> complete = new TreeMap<>(OLDEST_FIRST);
    clones.values().stream()
        .flatMap(it -> it.store.meta().source().stream())
        .filter(it -> it.volume().equals(volume) && it.link() != CloneLink.NONE)
        .forEach(it -> complete.put(it.snapshot(), state(it) == SourceState.HERE));
    return complete;
  }

  /** A resync that is under way has not accounted for a new link. */
  boolean canClone(CloneSource source) {
    return state(source.withLink(CloneLink.NONE)) == SourceState.HERE;
  }

  @Override
  public SourceState state(CloneSource source) {
    SourceState below =
        store(source) instanceof ClonedStore clone ? clone.sourceState() : SourceState.HERE;
    return state(source, below);
  }

  @Override
  public boolean mayRead(CloneSource source) {
    return state(source, SourceState.HERE) == SourceState.HERE;
  }

  private SourceState state(CloneSource source, SourceState below) {
    ReplicaMachine machine = machines.get(source.volume());
    if (machine == null) {
      return SourceState.GONE;
    }
    if (isQuarantined.test(source.volume()) || below == SourceState.QUARANTINED) {
      return SourceState.QUARANTINED;
    }
    if (!machine.ready() || below == SourceState.STARTING) {
      return SourceState.STARTING;
    }
    ReplicaStore store = store(source);
    ReplicaStore own = store instanceof ClonedStore clone ? clone.own() : store;
    if (below != SourceState.HERE || !own.isComplete() || mayDiffer(machine.meta(), own, source)) {
      return SourceState.INCOMPLETE;
    }
    // Every read asks, and an image has a snapshot for each of its clones.
    return Collections.binarySearch(store.snapshots(), source.snapshot(), OLDEST_FIRST) >= 0
        ? SourceState.HERE
        : SourceState.GONE;
  }

  /**
   * A resync leaves the snapshots below its base alone, unless a shard was lost (I33). One at the
   * base may have been created empty, but not if a linked clone read it when the resync began.
   */
  private static boolean mayDiffer(ReplicaMeta meta, ReplicaStore store, CloneSource source) {
    long version = source.snapshot().version();
    long baseMin =
        source.link() == CloneLink.NONE || version == Version.NONE ? version + 1 : version;
    return meta.incomplete()
        .filter(it -> it.attempt() < 0 || it.base() < baseMin || !store.fresh().isEmpty())
        .isPresent();
  }

  @Override
  public ReplicaStore store(CloneSource source) {
    return stores.get(source.volume());
  }
}
