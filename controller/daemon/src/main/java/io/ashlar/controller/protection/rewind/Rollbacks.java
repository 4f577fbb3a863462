package io.ashlar.controller.protection.rewind;

import io.ashlar.backup.history.Reversion;
import io.ashlar.controller.cluster.Cluster;
import io.ashlar.controller.cluster.RollbackSpace;
import io.ashlar.controller.metadata.Records.Versioned;
import io.ashlar.controller.placement.space.Ledger;
import io.ashlar.controller.placement.space.PoolId;
import io.ashlar.controller.recovery.CatalogPublisher;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.state.Rewind;
import io.ashlar.controller.state.RollbackJob;
import io.ashlar.controller.state.VolumeHistory;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.state.VolumeSnapshot;
import io.ashlar.model.Member;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** Admits and records rollbacks, for rewinds and on their own. */
record Rollbacks(Cluster cluster) {
  /**
   * @param listingTime how long the blocks may be counted
   * @param committed the rest of its group is being rolled back, so it is not refused for space
   * @param write stores the change of the record; empty after a lost race
   * @throws RefusedException EXHAUSTED if it does not fit
   */
  void request(
      VolumeRecord volume,
      VolumeSnapshot to,
      Duration listingTime,
      boolean committed,
      Function<UnaryOperator<VolumeRecord>, Optional<Versioned<VolumeRecord>>> write) {

    if (RollbackTransitions.request(volume, to).equals(volume) && RollbackJob.isRunning(volume)) {
      var _ = write.apply(UnaryOperator.identity());
      return;
    }
    RollbackSpace space = measure(volume, to, listingTime, committed);
    cluster
        .space()
        .exclusively(ledger -> {
          // One that has started must be able to finish. Its job pauses before the pool is
          // full.
          boolean started =
              volume.membership().rollback() == to.number()
                  && !volume.membership().canCancelRollback();
          Optional<String> shortage =
              space.shortage(ledger, volume).filter(_ -> !started && !committed);
          if (shortage.isPresent()) {
            throw new RefusedException(
                RefusedException.Kind.EXHAUSTED, "%s. %s", shortage.get(), remedy(volume, to));
          }
          return write.apply(now -> {
            VolumeRecord next = RollbackTransitions.request(now, to);
            return RollbackJob.begun(RollbackJob.released(next), space.finalBytes())
                .withHistory(
                    VolumeHistory.withoutPending(now)
                        .with(
                            new Reversion(
                                cluster.platform().epochMillis(),
                                to.number(),
                                now.snapshots().lastNumber())));
          });
        })
        .ifPresent(it -> CatalogPublisher.publishNow(cluster, it));
  }

  private RollbackSpace measure(
      VolumeRecord volume, VolumeSnapshot to, Duration listingTime, boolean committed) {
    try {
      return RollbackSpace.measure(cluster, volume, to.number(), listingTime);
    } catch (RefusedException unreachable) {
      if (!committed) {
        throw unreachable;
      }
      long size = volume.spec().sizeBytes();
      return new RollbackSpace(size, size);
    }
  }

  /** Refuses rollbacks that may each fit, but not all together. */
  void requireSpace(Map<VolumeRecord, VolumeSnapshot> targets, Duration listingTime) {
    Optional<String> shortage =
        shortage(
                targets,
                it -> RollbackSpace.measure(cluster, it, targets.get(it).number(), Duration.ZERO))
            .flatMap(_ ->
                shortage(
                    targets,
                    it ->
                        RollbackSpace.count(
                            cluster,
                            it,
                            targets.get(it).number(),
                            listingTime.dividedBy(targets.size()))));
    if (shortage.isPresent()) {
      throw new RefusedException(RefusedException.Kind.EXHAUSTED, "%s", shortage.get());
    }
  }

  private Optional<String> shortage(
      Map<VolumeRecord, VolumeSnapshot> targets, Function<VolumeRecord, RollbackSpace> measure) {
    Map<PoolId, Long> growth = new HashMap<>();
    for (VolumeRecord volume : targets.keySet()) {
      long bytes = measure.apply(volume).growthBytes();
      volume.membership().members().stream()
          .filter(Member::inSync)
          .forEach(it -> growth.merge(PoolId.of(it), bytes, Long::sum));
    }
    Ledger ledger = cluster.space().view().ledger();
    return targets.keySet().stream()
        .flatMap(volume ->
            RollbackSpace.shortage(ledger, volume, growth::get)
                .map(it -> it + ". " + remedy(volume, targets.get(volume)))
                .stream())
        .findFirst();
  }

  private static String remedy(VolumeRecord volume, VolumeSnapshot to) {
    String safety = Rewind.unfinished(volume).map(Rewind::safetySnapshot).orElse("");
    List<String> newer =
        volume.snapshots().all().stream()
            .filter(it -> !it.hidden() && it.number() > to.number() && !it.name().equals(safety))
            .map(VolumeSnapshot::name)
            .toList();
    List<String> steps = new ArrayList<>();
    if (!newer.isEmpty()) {
      steps.add(
          "delete the newer snapshots that hold it (%d, up to '%s')"
              .formatted(newer.size(), newer.getLast()));
    }
    if (!safety.isEmpty()) {
      steps.add("rewind with --no-safety-snapshot");
    }
    return "Add a disk or free space"
        + (steps.isEmpty()
            ? ""
            : ", or give up the present content: " + String.join(", and ", steps));
  }
}
