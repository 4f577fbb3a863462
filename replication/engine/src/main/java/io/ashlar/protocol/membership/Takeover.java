package io.ashlar.protocol.membership;

import io.ashlar.model.Attachment;
import io.ashlar.model.CoordinatorRef;
import io.ashlar.model.Membership;
import io.ashlar.model.MultiAttachRules;
import io.ashlar.protocol.CoordinatorCounters;
import io.ashlar.protocol.CoordinatorState;
import io.ashlar.protocol.PowerLossWait;
import io.ashlar.protocol.Timing;
import io.ashlar.protocol.peer.MemberLink;
import io.ashlar.protocol.peer.SealRound;
import io.ashlar.protocol.state.CoordinatorContext;
import io.ashlar.protocol.state.CoordinatorStatus;
import io.ashlar.protocol.state.RecordClient;
import io.ashlar.wire.Message.Sealed;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * Failover, from OPENING to SERVING: registers the coordinator under a new epoch, collects the
 * promise of every in-sync member (I5), and converges their content (I9). Loop thread only.
 */
public final class Takeover {
  private final CoordinatorRef self;
  private final OptionalLong generation;
  private final CoordinatorContext context;
  private final CoordinatorStatus status;
  private final RecordClient record;
  private final SealRounds rounds;
  private final Reconfiguration reconfiguration;
  private final PowerLossRecovery powerLoss;
  private final EvictionPolicy eviction;
  private final Timing timing;
  private final CoordinatorCounters counters;

  private final RevertedReplicas reverted;

  private Optional<Converger> converging = Optional.empty();

  /** The largest count of mapped blocks that a member reported when sealed. */
  private long mappedBlocksSealed;

  private Optional<PowerLossWait> powerLossWait = Optional.empty();

  /** Members that failed no later than this are not awaited, at an operator's request. */
  private long abandonedUpTo = -1;

  public Takeover(
      CoordinatorRef self,
      OptionalLong generation,
      CoordinatorContext context,
      SealRounds rounds,
      Reconfiguration reconfiguration,
      EvictionPolicy eviction,
      PowerLossRecovery powerLoss,
      Timing timing,
      CoordinatorCounters counters) {
    this.self = self;
    this.generation = generation;
    this.context = context;
    this.status = context.status();
    this.record = context.record();
    this.rounds = rounds;
    this.reconfiguration = reconfiguration;
    this.powerLoss = powerLoss;
    this.eviction = eviction;
    this.timing = timing;
    this.counters = counters;
    this.reverted = new RevertedReplicas(context);
  }

  /** Compares the members with the record (I40). Call in each step until serving starts. */
  public void examine() {
    reverted.examine();
  }

  /** Whether every in-sync member went back in time, so that only an operator can help. */
  public boolean isHopeless() {
    return reverted.found().size() == context.sets().inSyncCount();
  }

  /** A version that every member has synced, once they have converged. */
  public long convergedVersion() {
    return context.members().of(context.sets().inSyncMask()).stream()
        .mapToLong(member -> member.health().held())
        .min()
        .orElseThrow();
  }

  public long mappedBlocksSealed() {
    return mappedBlocksSealed;
  }

  /** Present while only the wait for missing members delays the recovery from a power loss. */
  public Optional<PowerLossWait> powerLossWait() {
    return status.state() == CoordinatorState.SEALING ? powerLossWait : Optional.empty();
  }

  /**
   * Ends the current wait as its timeout would. A member that fails later is awaited as usual.
   *
   * @return the wait that was ended, if there was one
   */
  public Optional<PowerLossWait> stopWaiting() {
    Optional<PowerLossWait> ended = powerLossWait();
    ended.ifPresent(wait -> {
      abandonedUpTo = wait.endsAt() - timing.lostAfterPowerLoss();
      status.log("event=power_loss_wait_stopped missing=" + names(wait));
    });
    return ended;
  }

  private static String names(PowerLossWait wait) {
    return String.join(",", wait.missing().stream().map(Object::toString).toList());
  }

  /**
   * OPENING: registers in the record.
   *
   * @return the reason, if this coordinator can never open
   */
  public Optional<String> open(boolean closeRequested) {
    record.readIfUncertain(context.now());
    if (record.busy() || record.uncertain()) {
      return Optional.empty();
    }
    Membership membership = record.membership();
    if (membership.names(self.instance())) {
      reconfiguration.noteWatermark(membership.settled());
      status.transitionTo(CoordinatorState.SEALING, "recorded");
    } else if (closeRequested) {
      return Optional.of("closed while opening");
    } else if (!mayOpen(membership)) {
      return Optional.of("the volume is not attached here");
    } else if (membership.inSync().isEmpty()) {
      return Optional.of("the record has no in-sync replica");
    } else {
      record.compareAndSet(
          MultiAttachRules.opened(membership, self.node(), generation.isPresent())
              .withCoordinator(Optional.of(self))
              .withEpoch(membership.epoch() + 1),
          context.now());
    }
    return Optional.empty();
  }

  /** No coordinator takes a volume from the node that the record names as attached. */
  private boolean mayOpen(Membership membership) {
    boolean here = membership.attachment().map(Attachment::node).equals(Optional.of(self.node()));
    return (here || membership.attachment().isEmpty())
        && (generation.isEmpty() || membership.generationOf(self.node()) == generation.getAsLong());
  }

  /** SEALING: collects every in-sync member's promise and tail. */
  public void seal() {
    if (record.uncertain() || record.busy()) {
      return;
    }
    boolean wasWaiting = powerLossWait.isPresent();
    powerLossWait = Optional.empty();
    if (record.hasUnresolved() || context.fence().epochIsTaken()) {
      status.transitionTo(CoordinatorState.RECONFIGURING, "epoch must advance");
      return;
    }
    long inSync = context.sets().inSyncMask();
    SealRound round = rounds.forEpoch(true);
    long sealable = inSync & ~reverted.unsealableMask();
    round.send(sealable, context.now());
    status.waitFor("epoch promises from " + round.waitingFor(sealable, context.now()));
    if (sealable != 0 && round.promisedBy(sealable)) {
      allPromised(sealable, round);
    } else if (!eviction.candidates().isEmpty()) {
      status.transitionTo(CoordinatorState.RECONFIGURING, "view change needed");
    } else {
      recoverWithoutLost(sealable, round);
    }
    if (status.state() == CoordinatorState.SEALING && powerLossWait.isEmpty()) {
      explainReverted();
    }
    if (!wasWaiting) {
      powerLossWait.ifPresent(wait -> status.log("event=power_loss_wait missing=" + names(wait)));
    }
  }

  private void explainReverted() {
    List<String> nodes = reverted.found().stream().map(it -> it.member().node().value()).toList();
    if (!nodes.isEmpty()) {
      status.waitFor(
          "a current replica, because the one on %s is older than its last recorded writes"
              .formatted(String.join(" and ", nodes)));
    }
  }

  /**
   * After a total power loss, stops waiting for members that stay down. They may have newer writes,
   * but the others have all flushed ones.
   */
  private void recoverWithoutLost(long inSync, SealRound round) {
    List<MemberLink> missing = new ArrayList<>();
    long reachable = 0;
    long lastFailedAt = -1;
    for (MemberLink member : context.members().of(inSync)) {
      long failedAt = member.unresponsiveSince(context.now(), timing);
      if (failedAt < 0 && member.health().isTrusted()) {
        return; // not a total power loss, so the eviction policy decides
      } else if (failedAt < 0) {
        reachable |= member.bit();
      } else {
        missing.add(member);
        lastFailedAt = Math.max(lastFailedAt, failedAt);
      }
    }
    if (reachable == 0 || missing.isEmpty() || !round.promisedBy(reachable)) {
      return;
    }
    long endsAt = lastFailedAt + timing.lostAfterPowerLoss();
    if (context.now() - endsAt >= 0 || lastFailedAt <= abandonedUpTo) {
      recover(reachable, round);
    } else if (powerLoss.isPossible(context.members().of(reachable), round)) {
      PowerLossWait wait =
          new PowerLossWait(
              missing.stream().map(it -> it.member().node()).toList(), endsAt, powerLoss.inUse());
      powerLossWait = Optional.of(wait);
      status.waitFor(
          "the replicas on " + names(wait) + ", because every reachable replica lost power");
    }
  }

  private void recover(long promised, SealRound round) {
    List<MemberLink> members = context.members().of(promised);
    boolean noneTrusted = members.stream().noneMatch(it -> it.health().isTrusted());
    if (noneTrusted && powerLoss.recover(members, round)) {
      status.waitFor("power-loss recovery: choosing the authoritative replica");
    } else {
      status.waitFor(
          "no in-sync replica is clean and complete: the volume stays closed until one returns"
              + " with its data, since acknowledged writes may be missing from each");
    }
  }

  /** Every in-sync member has promised, apart from those that must not be sealed. */
  private void allPromised(long promised, SealRound round) {
    Map<MemberLink, Sealed> responses =
        new TreeMap<>((a, b) -> Integer.compare(a.slot(), b.slot()));
    boolean allTrusted = promised == context.sets().inSyncMask();
    for (MemberLink member : context.members().of(promised)) {
      Sealed sealed = round.promiseOf(member);
      responses.put(member, sealed);
      reconfiguration.noteWatermark(sealed.watermark());
      mappedBlocksSealed = Math.max(mappedBlocksSealed, sealed.mappedBlocks());
      allTrusted &= member.health().isTrusted();
    }
    if (allTrusted) {
      context.sets().sealed(promised, round.epoch());
      converging = Optional.of(new Converger(context, responses));
      status.transitionTo(CoordinatorState.CONVERGING, "all promised");
    } else if (!eviction.candidates().isEmpty()) {
      status.transitionTo(CoordinatorState.RECONFIGURING, "unclean or incomplete members");
    } else {
      recover(promised, round);
    }
  }

  /** CONVERGING: returns true once the members are identical. */
  public boolean converge() {
    Converger converger = converging.orElseThrow();
    if (record.uncertain() || reconfiguration.isDue()) {
      converger.cancel();
      status.transitionTo(CoordinatorState.RECONFIGURING, "view change needed");
      return false;
    }
    converger.pump();
    counters.blocksConverged = Math.max(counters.blocksConverged, converger.copied());
    status.waitFor("replica convergence");
    if (converger.cancelled() || !rounds.forEpoch(true).promisedBy(context.sets().inSyncMask())) {
      converger.cancel();
      rounds.startOver();
      status.transitionTo(CoordinatorState.SEALING, "a connection was lost");
      return false;
    }
    return converger.done();
  }

  public void cancel() {
    converging.ifPresent(Converger::cancel);
  }
}
