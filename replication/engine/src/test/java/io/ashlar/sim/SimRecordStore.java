package io.ashlar.sim;

import io.ashlar.env.RecordStore;
import io.ashlar.model.CoordinatorRef;
import io.ashlar.model.Member;
import io.ashlar.model.Membership;
import io.ashlar.model.MembershipRules;
import io.ashlar.model.MembershipValidation;
import io.ashlar.model.PeerAdvice;
import io.ashlar.model.ReadRouting;
import io.ashlar.model.TestVolumeViews;
import io.ashlar.model.VolumeId;
import io.ashlar.model.VolumeNodes;
import io.ashlar.model.VolumeView;
import io.ashlar.model.WriteThrough;
import io.ashlar.store.ReplicaStore.Callback;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * One volume's record with linearizable reads and compare-and-sets, whose answers may be lost,
 * which may land late, and which is out for a while now and then. Checks I1: epochs only grow, and
 * no epoch ever names two coordinator instances.
 */
public final class SimRecordStore {
  private static final long LATE_NANOS_MAX = 3_000_000_000L;
  private static final long ERA = 1L << 48;

  private final SimEvents events;
  private final SimRng rng;
  private final Runnable changed;
  private VolumeView view;
  private final Map<Integer, Long> instanceOfEpoch = new TreeMap<>();

  /** Compare-and-sets without an answer that may still succeed. */
  private final List<Landing> landings = new ArrayList<>();

  private boolean out;

  /** The highest version that a heartbeat has reported as flushed. */
  private long reported;

  private Function<SimNode, Optional<PeerAdvice>> advisor = _ -> Optional.empty();

  /** Whether nodes that the record does not name are refused it. */
  private final boolean withholds;

  /** No coordinator may change the record meanwhile. */
  private boolean fencing;

  private int lostAnswerOneIn;
  private int lateOneIn;

  private long lostAnswers;
  private long lateLandings;
  private long outages;
  private long swaps;
  private long withheld;

  private record Landing(long expectedRevision, Membership next) {}

  SimRecordStore(
      SimEvents events, SimRng rng, VolumeView first, boolean withholds, Runnable changed) {
    this.withholds = withholds;
    this.changed = changed;
    this.events = events;
    this.rng = rng;
    this.view =
        first
            .withReads(drawRouting(rng.fork("reads"), first))
            .withWriteThrough(drawWriteThrough(rng.fork("write-through")));
  }

  VolumeView view() {
    return view;
  }

  void report(long flushed) {
    reported = Math.max(reported, flushed);
  }

  /** The record as a controller hands it out, with what has been reported since. */
  Membership known() {
    Membership stored = view.membership();
    return stored.withDurable(stored.durable().withFlushed(reported));
  }

  private VolumeView viewFor(SimNode node) {
    return withMembership(known(), view.revision()).withAdvice(advisor.apply(node));
  }

  /** The store goes back to a backup, and no controller notices. */
  void restored(Membership backup) {
    reported = 0;
    instanceOfEpoch.clear();
    recovered(backup);
  }

  /** In-sync sets that the record holds, or may come to hold without anybody asking again. */
  List<SortedSet<Long>> possibleSets() {
    List<SortedSet<Long>> sets = new ArrayList<>();
    sets.add(view.membership().inSync());
    landings.stream()
        .filter(landing -> landing.expectedRevision == view.revision())
        .forEach(landing -> sets.add(landing.next.inSync()));
    return sets;
  }

  void faults(int newLostAnswerOneIn, int newLateOneIn) {
    lostAnswerOneIn = newLostAnswerOneIn;
    lateOneIn = newLateOneIn;
  }

  void adviseBy(Function<SimNode, Optional<PeerAdvice>> next) {
    advisor = next;
  }

  void out(boolean isOut) {
    outages += isOut && !out ? 1 : 0;
    out = isOut;
  }

  void fencing(boolean isFencing) {
    fencing = isFencing;
  }

  boolean isFencing() {
    return fencing;
  }

  boolean isOut() {
    return out;
  }

  long uncertain() {
    return lostAnswers + lateLandings;
  }

  long outages() {
    return outages;
  }

  long withheld() {
    return withheld;
  }

  long swaps() {
    return swaps;
  }

  /** The port as one process of a node sees it. */
  RecordStore portOf(SimNode node, long life) {
    return new Port(node, life);
  }

  /** A change by the leading controller, which retries until it has an answer. */
  Optional<VolumeView> change(UnaryOperator<Membership> change) {
    if (out) {
      return Optional.empty();
    }
    Membership next = change.apply(known());
    if (!next.equals(known())) {
      set(next);
    }
    return Optional.of(view);
  }

  /** The store was an older one, and this is what the record has become; a new era has begun. */
  void recovered(Membership next) {
    landings.clear();
    view = withMembership(next, view.revision() + ERA);
    changed.run();
  }

  private VolumeView withMembership(Membership next, long revision) {
    return TestVolumeViews.of(
            view.volume(),
            revision,
            view.sizeBytes(),
            view.replicas(),
            view.failureMode(),
            view.compression(),
            next)
        .withReads(view.reads());
  }

  private void set(Membership next) {
    Membership old = view.membership();
    if (next.epoch() < old.epoch()) {
      throw new SimFailure("I1: epoch went from " + old.epoch() + " to " + next.epoch());
    }
    boolean sameSet = next.inSync().equals(old.inSync());
    if (!sameSet && next.epoch() == old.epoch()) {
      throw new SimFailure("I1: the in-sync set changed within epoch " + old.epoch());
    }
    Optional<String> violation = MembershipValidation.violation(next);
    if (violation.isPresent()) {
      throw new SimFailure("the record " + violation.get());
    }
    if (next.inSync().isEmpty()) {
      throw new SimFailure("the in-sync set is empty");
    }
    next.coordinator()
        .ifPresent(coordinator -> {
          Long known = instanceOfEpoch.putIfAbsent(next.epoch(), coordinator.instance());
          if (known != null && known != coordinator.instance()) {
            throw new SimFailure("I1: epoch " + next.epoch() + " names two coordinators");
          }
        });
    swaps++;
    view = withMembership(next, view.revision() + 1);
    changed.run();
  }

  private final class Port implements RecordStore {
    private final SimNode node;
    private final long life;

    Port(SimNode node, long life) {
      this.node = node;
      this.life = life;
    }

    private long delay() {
      return rng.between(200_000, 4_000_000);
    }

    private boolean unreachable() {
      return out || node.cutFromStore();
    }

    private boolean isWithheld() {
      return withholds && !VolumeNodes.of(view.membership()).contains(node.id());
    }

    private void answer(Runnable task) {
      events.after(delay(), () -> node.runOnVolumeLoop(life, task));
    }

    @Override
    public void read(VolumeId volume, Callback done) {
      events.after(
          delay(),
          () -> {
            if (unreachable()) {
              answer(() -> done.unknown("the store does not answer"));
            } else if (isWithheld()) {
              withheld++;
              answer(done::withheld);
            } else {
              VolumeView now = viewFor(node);
              answer(() -> done.done(now));
            }
          });
    }

    @Override
    public void compareAndSet(
        VolumeId volume,
        CoordinatorRef caller,
        long expectedRevision,
        Membership next,
        Callback done) {
      // TCP may deliver a request of a node that is cut off once its link returns.
      if (rng.oneIn(node.cutFromStore() ? 2 : lateOneIn)) {
        lateLandings++;
        Landing landing = new Landing(expectedRevision, next);
        landings.add(landing);
        changed.run();
        events.after(
            rng.between(1, LATE_NANOS_MAX),
            () -> {
              landings.remove(landing);
              if (!isWithheld()) {
                land(caller, expectedRevision, next);
              }
            });
        events.after(
            delay(),
            () -> node.runOnVolumeLoop(life, () -> done.unknown("no answer, it may land later")));
        return;
      }
      events.after(delay(), () -> execute(caller, expectedRevision, next, done));
    }

    private void execute(
        CoordinatorRef caller, long expectedRevision, Membership next, Callback done) {
      if (unreachable()) {
        answer(() -> done.unknown("the store does not answer"));
        return;
      }
      if (isWithheld()) {
        answer(() -> done.unknown("the record is withheld"));
        return;
      }
      boolean landed = land(caller, expectedRevision, next);
      VolumeView now = viewFor(node);
      if (rng.oneIn(lostAnswerOneIn)) {
        lostAnswers++;
        answer(() -> done.unknown("the answer was lost"));
      } else if (landed) {
        answer(() -> done.done(now));
      } else {
        answer(() -> done.refused(now));
      }
    }

    private boolean land(CoordinatorRef caller, long expectedRevision, Membership next) {
      if (out || fencing || view.revision() != expectedRevision) {
        return false;
      }
      MembershipRules.refusal(caller, view.membership(), next)
          .ifPresent(reason -> {
            throw new SimFailure("the record's rules refuse a change: " + reason);
          });
      set(next);
      return true;
    }
  }

  private static WriteThrough drawWriteThrough(SimRng rng) {
    return rng.oneIn(2)
        ? WriteThrough.AUTO
        : rng.oneIn(2) ? WriteThrough.ALWAYS : WriteThrough.NEVER;
  }

  /** A read policy, and one or two zones. */
  private static ReadRouting drawRouting(SimRng rng, VolumeView view) {
    int zones = 1 + rng.nextInt(2);
    ReadRouting.Policy[] policies = ReadRouting.Policy.values();
    return new ReadRouting(
        policies[rng.nextInt(policies.length)],
        view.membership().members().stream()
            .collect(Collectors.toMap(Member::node, _ -> rng.oneIn(zones) ? "" : "other")));
  }
}
