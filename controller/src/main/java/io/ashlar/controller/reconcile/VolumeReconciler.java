package io.ashlar.controller.reconcile;

import io.ashlar.controller.state.Operations;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.store.Records.Versioned;
import io.ashlar.env.Clock;
import io.ashlar.model.Member;
import java.time.Duration;
import java.util.Optional;

/** One look at one volume: the first thing that needs doing, in the order of importance. */
public final class VolumeReconciler {
  private final Cluster cluster;
  private final Creation creation;
  private final Deletion deletion;
  private final CopyAddition addition;
  private final Expansion expansion;
  private final CopyReplacement replacement;
  private final CopyDismissal dismissal;
  private final UnnoticedLoss loss;
  private final DetachedRepair repair;
  private final AttachedRepair attachedRepair;
  private final SnapshotKeeping snapshots;
  private final Cloning cloning;
  private final AbandonedAttachment abandoned;
  private final RecordRecovery recovery;

  /**
   * @param repairDelay how long a volume is detached before its members are repaired
   * @param replaceGrace how long a lost copy is waited for
   */
  public VolumeReconciler(
      Cluster cluster, Clock clock, Duration repairDelay, Duration replaceGrace) {
    this.cluster = cluster;
    this.creation = new Creation(cluster);
    this.deletion = new Deletion(cluster);
    this.addition = new CopyAddition(cluster, clock);
    this.expansion = new Expansion(cluster);
    this.replacement = new CopyReplacement(cluster, clock, replaceGrace);
    this.dismissal = new CopyDismissal(cluster, replacement::mayStay);
    this.loss = new UnnoticedLoss(cluster);
    this.repair = new DetachedRepair(cluster, clock, repairDelay, loss);
    this.attachedRepair = new AttachedRepair(cluster);
    this.snapshots = new SnapshotKeeping(cluster, clock);
    this.cloning = new Cloning(cluster);
    this.abandoned = new AbandonedAttachment(cluster);
    this.recovery = new RecordRecovery(cluster);
  }

  /** Fences are not made here: they have a loop of their own and wait for nothing. */
  public Step step(String key) {
    Optional<Versioned<VolumeRecord>> found = cluster.volumes().get(key);
    if (found.isEmpty()) {
      return Step.DONE;
    }
    Versioned<VolumeRecord> volume = found.get();
    VolumeRecord record = volume.value();
    if (!cluster.isSure(record)) {
      return Step.after(Duration.ofMillis(500), "%s", recovery.problem(record));
    }
    Operations operations = record.operations();
    if (operations.deleting().isPresent()) {
      repair.forget(record.id());
      snapshots.forget(record.id());
      return deletion.step(volume);
    }
    if (operations.fencing().isPresent()) {
      return Step.after(Duration.ofMillis(500), "being fenced");
    }
    if (operations.creating().isPresent()) {
      return creation.step(volume);
    }
    Step revoked = abandoned.step(volume);
    if (revoked instanceof Step.Again) {
      return revoked;
    }
    Step cloned = Step.sooner(revoked, cloning.step(volume));
    if (cloned instanceof Step.Again) {
      return cloned;
    }
    Step kept = Step.sooner(cloned, snapshots.step(volume));
    return kept instanceof Step.Again ? kept : Step.sooner(kept, keepVolume(volume));
  }

  private Step keepVolume(Versioned<VolumeRecord> volume) {
    if (volume.value().operations().expanding().isPresent()) {
      Step told = expansion.step(volume);
      return told instanceof Step.After ? replaceUntold(volume.key(), told) : told;
    }
    return keepCopies(volume);
  }

  /**
   * Nodes that are silent hear of a change when they are back. That may be never: their copies are
   * replaced meanwhile like any others.
   */
  private Step replaceUntold(String key, Step told) {
    Optional<Versioned<VolumeRecord>> volume =
        cluster.volumes().get(key).filter(now -> expansion.waitsForSilentOnly(now.value()));
    Step kept = volume.map(this::keepCopies).orElse(Step.DONE);
    return kept instanceof Step.Again ? kept : told;
  }

  private Step keepCopies(Versioned<VolumeRecord> volume) {
    VolumeRecord record = volume.value();
    if (record.operations().adding().isPresent()) {
      return addition.finish(volume);
    }
    if (MoveProgress.isOver(cluster.nodes(), record)) {
      cluster.volumes().swap(volume, record.notMoving());
      return Step.AGAIN;
    }
    Optional<Step> changed = replacement.takeBack(volume).or(() -> dismissal.step(volume));
    if (changed.isPresent()) {
      return changed.get();
    }
    if (record.copiesMissing() > 0) {
      Step begun = addition.begin(volume);
      return begun instanceof Step.Done ? forgetOrRepair(volume) : begun;
    }
    Optional<Member> lost = replacement.wanted(record);
    if (lost.isPresent()) {
      Step replaced = replacement.step(volume, lost.get());
      return replaced instanceof Step.Done ? forgetOrRepair(volume) : replaced;
    }
    return forgetOrRepair(volume);
  }

  /** Forgetting a replica that its node has lost frees that node, which may be the only target. */
  private Step forgetOrRepair(Versioned<VolumeRecord> volume) {
    VolumeRecord record = volume.value();
    Optional<Member> gone = record.exists() ? replacement.gone(record) : Optional.empty();
    return gone.map(member -> replacement.forget(volume, member))
        .orElseGet(() -> repairIfWanted(record));
  }

  private Step repairIfWanted(VolumeRecord record) {
    if (attachedRepair.wanted(record)) {
      return attachedRepair.step(record);
    }
    return repair.wanted(record) ? repair.step(record) : Step.DONE;
  }

  /** Makes records right again that may be older than the volumes; most often there are none. */
  void recoverRecords() {
    recovery.sweep();
  }

  /** Looks whether all copies are there that nobody uses. */
  void lookForCopies() {
    loss.look();
  }

  boolean knowsOfLostReplicas() {
    return loss.foundAny();
  }

  void lookAtRestartedNodes() {
    loss.lookAtRestarted();
  }

  /** Whether the sweep should have this volume looked at. */
  public boolean needsWork(VolumeRecord record) {
    return !cluster.isSure(record)
        || !record.operations().none()
        || record.copiesMissing() > 0
        || dismissal.wanted(record)
        || abandoned.wanted(record)
        || replacement.wanted(record).isPresent()
        || snapshots.wanted(record)
        || record.needsSource()
        || attachedRepair.wanted(record)
        || repair.wanted(record);
  }
}
