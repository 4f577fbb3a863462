package io.ashlar.controller.directory.disks;

import io.ashlar.control.v1.NodeDiskReport;
import io.ashlar.control.v1.PoolDisk;
import io.ashlar.controller.state.RecordedDisks;
import io.ashlar.controller.state.RecordedDisks.Disk;
import io.ashlar.controller.state.RecordedDisks.DiskSet;
import io.ashlar.model.StartRules;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongPredicate;

/**
 * Applies one report to a node's recorded disks. Invariant: a recorded disk ends only if the
 * process that used it drops it, an operator has removed it, or another node has adopted it.
 * Otherwise it becomes absent. Pure; for one use.
 */
final class DiskMerge {
  /** A node that loses its disks at every boot must not grow its record for ever. */
  private static final int ABSENT_SETS_MAX = 16;

  /**
   * @param claimVolume the PersistentVolume of the report's claim, or empty
   */
  record Report(long instance, NodeDiskReport disks, String claimVolume) {
    /** A node cannot report its claim while the holder pod is down, so the last one is kept. */
    String claimVolumeOf(long disk, Optional<Disk> before) {
      return disks.getClaim().getDisk() == disk && !claimVolume.isEmpty()
          ? claimVolume
          : before.map(Disk::claimVolume).orElse("");
    }
  }

  private final RecordedDisks old;
  private final Report report;
  private final LongPredicate adopted;

  /** Whether this is a new process. */
  private final boolean judgesStart;

  private final Set<StartRules.Disk> facts = EnumSet.noneOf(StartRules.Disk.class);

  /**
   * @param adopted whether another node has adopted the disk from this one
   */
  DiskMerge(RecordedDisks old, Report report, LongPredicate adopted) {
    this.old = old;
    this.report = report;
    this.adopted = adopted;
    this.judgesStart = old.instance() != report.instance;
  }

  /**
   * @param alive the report is recent
   */
  RecordedDisks result(boolean alive) {
    List<Disk> disks = new ArrayList<>();
    for (PoolDisk disk : report.disks.getDisksList()) {
      if (!disk.hasDurableLsn()) {
        old.disk(disk.getId()).ifPresent(disks::add);
      } else if (!adopted.test(disk.getId())) {
        disks.add(updated(disk));
      }
    }
    List<DiskSet> absent = absent(disks);
    // The node has returned with its disks, so whatever a claimant has relabelled is a copy.
    boolean returned =
        alive && report.disks.getDisksList().stream().allMatch(PoolDisk::hasDurableLsn);
    StartRules.Row row =
        StartRules.decide(
            new StartRules.Facts(StartRules.Name.OWN, StartRules.Directory.OWN, facts));
    return new RecordedDisks(
        report.instance,
        report.disks.getSequence(),
        report.disks.getStopped(),
        disks,
        returned ? List.of() : old.claimants(),
        Optional.empty(),
        absent,
        row.outcome() == StartRules.Outcome.JOINS_SUSPECT
            ? Optional.of(row.name())
            : old.suspectStart());
  }

  private Disk updated(PoolDisk disk) {
    Optional<Disk> before = old.anyDisk(disk.getId());
    Optional<Long> revertedFrom = Optional.empty();
    if (before.isPresent()) {
      boolean returned = old.disk(disk.getId()).isEmpty();
      facts.add(returned ? StartRules.Disk.RETURNED : StartRules.Disk.CURRENT);
      revertedFrom =
          judgesStart || returned ? revertedFrom(before.get(), disk) : before.get().revertedFrom();
    }
    return new Disk(
        disk.getId(),
        disk.getPool(),
        disk.getDurableLsn(),
        before.map(Disk::formerNodes).orElse(List.of()),
        report.claimVolumeOf(disk.getId(), before),
        revertedFrom);
  }

  private Optional<Long> revertedFrom(Disk before, PoolDisk now) {
    // By its first report, the node may have written past the recorded position.
    long opened = now.hasOpenedLsn() ? now.getOpenedLsn() : now.getDurableLsn();
    long highest = Math.max(before.lsn(), before.revertedFrom().orElse(0L));
    if (opened < before.lsn()) {
      facts.add(StartRules.Disk.REVERTED);
      return Optional.of(highest);
    }
    if (before.lsn() < highest && opened >= highest) {
      facts.add(StartRules.Disk.RETURNED); // the original; its copy never got that far
      return Optional.empty();
    }
    return before.revertedFrom();
  }

  private List<DiskSet> absent(List<Disk> present) {
    Set<Long> accountedFor = new HashSet<>(report.disks.getRemovedList());
    present.forEach(it -> accountedFor.add(it.id()));
    List<DiskSet> absent = new ArrayList<>();
    for (DiskSet set : old.absent()) {
      without(set, accountedFor).ifPresent(absent::add);
    }
    int known = absent.size();
    if (judgesStart) {
      old.allDisks().stream().map(Disk::id).filter(adopted::test).forEach(accountedFor::add);
      for (DiskSet pool : old.presentPools()) {
        without(pool, accountedFor).ifPresent(absent::add);
      }
    }
    if (absent.size() > known) {
      facts.add(StartRules.Disk.ABSENT);
    }
    while (absent.size() > ABSENT_SETS_MAX) {
      absent.remove(ABSENT_SETS_MAX / 2); // the first and the last are the likeliest to hold data
    }
    return absent;
  }

  private static Optional<DiskSet> without(DiskSet set, Set<Long> ids) {
    List<Disk> rest = set.disks().stream().filter(it -> !ids.contains(it.id())).toList();
    if (rest.isEmpty()) {
      return Optional.empty();
    }
    boolean whole = set.whole() && rest.size() == set.disks().size();
    return Optional.of(
        new DiskSet(
            rest.getFirst().id(), rest, whole, set.stopped(), whole ? set.claimants() : List.of()));
  }
}
