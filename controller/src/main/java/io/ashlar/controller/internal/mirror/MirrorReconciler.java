package io.ashlar.controller.internal.mirror;

import io.ashlar.controller.backup.BackupEnvironment;
import io.ashlar.controller.backup.Catalog;
import io.ashlar.controller.backup.Targets;
import io.ashlar.controller.backup.internal.Movers;
import io.ashlar.controller.internal.history.Histories;
import io.ashlar.controller.reconcile.Cluster;
import io.ashlar.controller.reconcile.Step;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.state.RefusedException.Kind;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.state.backup.BackupRecord;
import io.ashlar.controller.state.backup.internal.MirrorRecord;
import io.ashlar.controller.state.backup.internal.MirrorRecord.Group;
import io.ashlar.controller.state.backup.internal.MirrorRecord.Phase;
import io.ashlar.controller.state.backup.internal.MirrorSpec;
import io.ashlar.controller.store.Records.Versioned;
import io.ashlar.model.internal.Feature;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Moves each mirror's phase towards its role. docs/internals/mirrors.md has the transitions. */
public final class MirrorReconciler {
  private static final Logger log = LoggerFactory.getLogger(MirrorReconciler.class);

  /** A stuck mirror asks the orchestrator and the target, so it is not retried every second. */
  private static final Duration RETRY_DELAY = Duration.ofSeconds(5);

  private static final Duration CLAIM_CHECK_INTERVAL = Duration.ofMinutes(1);

  private final Cluster cluster;
  private final Catalog catalog;
  private final Histories histories;
  private final Targets targets;
  private final BackupEnvironment environment;
  private final MirrorFollower follower;
  private final MirrorFailover failover;
  private final MirrorHandover handover;

  /** By mirror. */
  private final Map<String, LastStep> lastSteps = new ConcurrentHashMap<>();

  /** By mirror, when its claims were last found to be possible. */
  private final Map<String, Long> bindableNanos = new ConcurrentHashMap<>();

  private record LastStep(MirrorSpec spec, long nanos) {}

  public MirrorReconciler(
      Cluster cluster,
      Catalog catalog,
      Histories histories,
      Targets targets,
      BackupEnvironment environment,
      MirrorFollower follower,
      MirrorFailover failover,
      MirrorHandover handover) {
    this.cluster = cluster;
    this.catalog = catalog;
    this.histories = histories;
    this.targets = targets;
    this.environment = environment;
    this.follower = follower;
    this.failover = failover;
    this.handover = handover;
  }

  /** The names of the mirrors that need a step, from the cache. */
  public List<String> due() {
    List<Versioned<MirrorRecord>> all = catalog.mirrors.cached().all();
    List<String> names = all.stream().map(Versioned::key).toList();
    lastSteps.keySet().retainAll(names);
    bindableNanos.keySet().retainAll(names);
    // Custom resources can be written before the nodes are upgraded.
    return all.stream()
        .filter(it -> !isBackingOff(it) && catalog.mirrors.allows(Feature.MIRRORS))
        .map(Versioned::key)
        .toList();
  }

  private boolean isBackingOff(Versioned<MirrorRecord> mirror) {
    LastStep last = lastSteps.get(mirror.key());
    return last != null
        && mirror.value().stuck()
        && last.spec().equals(mirror.value().spec())
        && cluster.platform().nanos() - last.nanos() < RETRY_DELAY.toNanos();
  }

  public Step step(String name) {
    Optional<Versioned<MirrorRecord>> found = catalog.mirrors.cached().get(name);
    if (found.filter(it -> !isSteady(it.value())).isPresent()) {
      found = catalog.mirrors.get(name); // a change of role acts on volumes before it is recorded
    }
    if (found.isEmpty()) {
      return Step.DONE;
    }
    MirrorRecord mirror = found.get().value();
    MirrorRecord next = attempt(mirror, () -> advanced(name, mirror));
    lastSteps.put(name, new LastStep(mirror.spec(), cluster.platform().nanos()));
    if (next.equals(mirror) || catalog.mirrors.swap(found.get(), next).isEmpty()) {
      return Step.DONE;
    }
    if (next.phase() != mirror.phase()
        || (next.stuck() && !next.message().equals(mirror.message()))) {
      log.warn(
          "mirror changed mirror={} phase={} dataAt={} message=\"{}\"",
          name,
          next.phase(),
          next.held().map(Group::at).orElse(""),
          next.message());
    }
    return next.phase() == mirror.phase() || next.stuck() ? Step.DONE : Step.AGAIN;
  }

  private static boolean isSteady(MirrorRecord mirror) {
    return mirror.phase() == (mirror.spec().wantsPrimary() ? Phase.PRIMARY : Phase.STANDBY);
  }

  /** A refusal becomes the mirror's message. */
  private static MirrorRecord attempt(MirrorRecord mirror, Supplier<MirrorRecord> step) {
    try {
      return step.get();
    } catch (RefusedException | IllegalArgumentException refused) {
      return Movers.isTransient(refused)
          ? mirror.saying(refused.getMessage())
          : mirror.stuckOn(refused.getMessage());
    }
  }

  private MirrorRecord advanced(String name, MirrorRecord mirror) {
    MirrorSpec spec = mirror.spec();
    spec.validate();
    MirrorVolumes volumes =
        new MirrorVolumes(
            name,
            spec,
            cluster.volumes().cached().values(),
            () -> environment.claimedVolumes(spec.namespace(), spec.selector()));
    if (!volumes.all().stream().allMatch(cluster::isSure)) {
      return mirror.stuckOn(
          "the metadata store was restored, and its volumes are not verified yet: see 'ashlar"
              + " status'");
    }
    return switch (mirror.phase()) {
      case NEW -> mirror.in(firstPhase(spec, volumes));
      case STANDBY ->
          spec.wantsPrimary() ? failingOver(mirror, volumes) : following(mirror, volumes);
      case CATCHING_UP ->
          spec.wantsPrimary() ? catchingUp(mirror, volumes) : mirror.in(Phase.STANDBY);
      case PROMOTING -> failover.promote(mirror);
      case PRIMARY ->
          spec.wantsPrimary()
              ? serving(mirror, volumes)
              : mirror.in(Phase.DEMOTING).holding(Optional.empty(), Optional.empty());
      case DEMOTING, DEMOTED ->
          spec.wantsPrimary() ? handover.cancel(mirror, volumes) : handover.demote(mirror, volumes);
    };
  }

  /** A new mirror demotes nothing, and restores nothing as a primary. */
  private static Phase firstPhase(MirrorSpec spec, MirrorVolumes volumes) {
    if (!volumes.demoted().isEmpty()) {
      return Phase.DEMOTING;
    }
    return spec.wantsPrimary() && (volumes.standbys().isEmpty() || !volumes.writable().isEmpty())
        ? Phase.PRIMARY
        : Phase.STANDBY;
  }

  private MirrorSource source(MirrorSpec spec, List<Versioned<BackupRecord>> backups) {
    return new MirrorSource(spec, backups, it -> histories.of("", List.of(), it));
  }

  private MirrorRecord followed(MirrorRecord mirror, MirrorVolumes volumes) {
    MirrorRecord next =
        follower.follow(mirror, volumes, source(mirror.spec(), catalog.backups.cached().all()));
    return attempt(
        next,
        () -> {
          handover.resync(volumes);
          return next;
        });
  }

  private MirrorRecord following(MirrorRecord mirror, MirrorVolumes volumes) {
    if (mirror.spec().resync() && handover.hasDiverged(volumes.writable())) {
      return mirror.in(Phase.DEMOTING).holding(Optional.empty(), Optional.empty());
    }
    MirrorRecord next = followed(mirror, volumes);
    // What would refuse a failover is reported before one is needed.
    return attempt(
        next,
        () -> {
          failover.requireComplete(next, volumes, next.next().map(Group::names).orElse(List.of()));
          if (!next.stuck()) {
            next.held().ifPresent(it -> requireBindableLately(it, volumes));
          }
          return next;
        });
  }

  private void requireBindableLately(Group group, MirrorVolumes volumes) {
    long now = cluster.platform().nanos();
    Long last = bindableNanos.get(volumes.mirror());
    if (last == null || now - last > CLAIM_CHECK_INTERVAL.toNanos()) {
      failover.requireBindable(volumes.spec(), group, volumes);
      bindableNanos.put(volumes.mirror(), now);
    }
  }

  private MirrorRecord failingOver(MirrorRecord mirror, MirrorVolumes volumes) {
    if (isPrimaryAlready(volumes)) {
      return mirror.in(Phase.PRIMARY).holding(Optional.empty(), Optional.empty());
    }
    if (!mirror.spec().promotion().equals(MirrorSpec.NOW)) {
      var _ = targets.sync(mirror.spec().target());
    }
    return mirror.in(Phase.CATCHING_UP);
  }

  /**
   * As after promotions by hand. Volumes that began without the other cluster's data do not count.
   */
  private boolean isPrimaryAlready(MirrorVolumes volumes) {
    List<VolumeRecord> writable = volumes.writable();
    var heads = source(volumes.spec(), catalog.backups.cached().all()).heads();
    return !writable.isEmpty()
        && volumes.standbys().isEmpty()
        && writable.stream()
            .allMatch(
                volume ->
                    heads.getOrDefault(volumes.memberOf(volume), List.of()).stream()
                        .allMatch(
                            it ->
                                histories.lineageOf(volume).knows(it.volume())
                                    || it.lineage().knows(volume.id().value())));
  }

  private MirrorRecord catchingUp(MirrorRecord mirror, MirrorVolumes volumes) {
    MirrorSpec spec = mirror.spec();
    if (spec.promotion().equals(MirrorSpec.NOW)) {
      MirrorRecord pruned = MirrorFollower.pruned(mirror, volumes);
      if (pruned.held().isEmpty()) {
        return pruned.stuckOn(
            "the standbys hold no common instant yet: fail over without --now, or promote them one"
                + " by one");
      }
      return decided(pruned, volumes, "the target was not searched for newer backups");
    }
    // Before the catalog is read: the listing that the failover asked for must have ended.
    if (catalog.target(spec.target()).value().pending()) {
      return mirror.stuck()
          ? mirror
          : mirror.saying("the target is being searched for new backups");
    }
    MirrorRecord next = followed(mirror, volumes);
    MirrorRecord result = attempt(next, () -> caughtUp(next, volumes));
    if (result.stuck() || mirror.stuck()) {
      // The last listing may be old by the time that the problem is resolved.
      var _ = targets.sync(spec.target());
      return result.stuck() ? result : next.saying("");
    }
    return result;
  }

  private MirrorRecord caughtUp(MirrorRecord mirror, MirrorVolumes volumes) {
    String remark;
    try {
      targets.requireAvailable(mirror.spec().target());
      if (mirror.stuck()) {
        return offeringNow(mirror, mirror.message());
      }
      remark = failover.requireNewest(mirror, source(mirror.spec(), catalog.backups.list()));
    } catch (RefusedException refused) {
      return Movers.isTransient(refused)
          ? mirror.saying(refused.getMessage())
          : offeringNow(mirror, refused.getMessage());
    }
    return decided(mirror, volumes, remark);
  }

  private static MirrorRecord offeringNow(MirrorRecord mirror, String problem) {
    return mirror.stuckOn(
        mirror
            .held()
            .filter(_ -> mirror.spec().promotion().equals(MirrorSpec.LATEST))
            .map(
                it ->
                    "%s. With --now, the failover takes the data of %s".formatted(problem, it.at()))
            .orElse(problem));
  }

  private MirrorRecord decided(MirrorRecord mirror, MirrorVolumes volumes, String remark) {
    failover.requireComplete(mirror, volumes, List.of());
    failover.requireBindable(mirror.spec(), mirror.held().orElseThrow(), volumes);
    return mirror.in(Phase.PROMOTING).holding(mirror.held(), Optional.empty()).saying(remark);
  }

  /** Never promotes: a restored metadata store may have brought the role back. */
  private MirrorRecord serving(MirrorRecord mirror, MirrorVolumes volumes) {
    handover.supersedeSources(volumes);
    List<VolumeRecord> unusable = volumes.in(it -> it.follows() || it.demoted());
    if (!unusable.isEmpty()) {
      throw new RefusedException(
          Kind.WRONG_STATE,
          "the mirror is primary, but volume %s of %s is a standby or demoted: delete or promote"
              + " it, or make the mirror a standby",
          unusable.getFirst().spec().name(),
          volumes.memberOf(unusable.getFirst()));
    }
    String target = mirror.spec().target();
    if (!volumes.all().isEmpty()
        && catalog.schedules.cached().values().stream()
            .map(it -> it.spec())
            .noneMatch(
                it ->
                    it.target().equals(target)
                        && !it.suspend()
                        && (it.group() || volumes.all().size() == 1))) {
      throw new RefusedException(
          Kind.WRONG_STATE,
          "no schedule backs its volumes up to target '%s' as a group, so no other cluster can"
              + " follow them",
          target);
    }
    return mirror.stuck() ? mirror.saying("") : mirror;
  }
}
