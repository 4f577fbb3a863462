package io.ashlar.controller.protection.replace;

import io.ashlar.controller.cluster.Cluster;
import io.ashlar.controller.metadata.Records.Versioned;
import io.ashlar.controller.platform.ClaimObjects;
import io.ashlar.controller.platform.StalePods;
import io.ashlar.controller.platform.Step;
import io.ashlar.controller.platform.orchestrator.Events;
import io.ashlar.controller.protection.rewind.RollbackTransitions;
import io.ashlar.controller.protection.rewind.VolumeHolds;
import io.ashlar.controller.state.ClaimDocuments;
import io.ashlar.controller.state.ClaimTemplate;
import io.ashlar.controller.state.Exclusion;
import io.ashlar.controller.state.Replacement;
import io.ashlar.controller.state.Restore;
import io.ashlar.controller.state.RestoreChanges;
import io.ashlar.controller.state.Rewind;
import io.ashlar.controller.state.SnapshotChanges;
import io.ashlar.controller.state.TrashEntry;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.volume.SizeRange;
import io.ashlar.controller.volume.VolumeUpdate;
import io.ashlar.model.Durations;
import io.ashlar.model.VolumeParameter;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/**
 * Carries out {@link Replacement}s: waits until the incoming volume is complete, vacates the
 * displaced one, switches the claim, and moves the displaced one to the trash. No data is copied.
 */
public final class ReplaceReconciler {
  /** Also where the trash is turned off. */
  private static final Duration KEEP_MIN = Duration.ofDays(7);

  private static final Predicate<VolumeRecord> ACTIVE =
      it -> Replacement.unfinished(it).isPresent();

  private final Cluster cluster;
  private final ClaimObjects claims;
  private final Duration keepDeleted;
  private final Events events;
  private final VolumeHolds holds;
  private final Map<Replacement, StalePods> stalePods = new ConcurrentHashMap<>();

  public ReplaceReconciler(
      Cluster cluster, ClaimObjects claims, Duration keepDeleted, Events events) {
    this.cluster = cluster;
    this.claims = claims;
    this.keepDeleted = keepDeleted;
    this.events = events;
    this.holds = new VolumeHolds(cluster, Optional.of(claims));
  }

  public List<String> active() {
    stalePods
        .keySet()
        .removeIf(it ->
            cluster
                .cachedVolume(it.displaced().value())
                .flatMap(Replacement::unfinished)
                .isEmpty());
    return cluster.volumes().cached().where(ACTIVE).stream().map(Versioned::key).toList();
  }

  public Step step(String key) {
    return cluster
        .volumes()
        .get(key)
        .filter(it -> ACTIVE.test(it.value()) && cluster.isVerified(it.value()))
        .map(this::step)
        .orElse(Step.DONE);
  }

  private Step step(Versioned<VolumeRecord> volume) {
    Replacement state = volume.value().replacement().orElseThrow();
    if (!state.displaces(volume.value())) {
      boolean needed =
          cluster
              .volume(state.displaced())
              .flatMap(it -> Replacement.unfinished(it.value()))
              .filter(it -> it.incoming().equals(state.incoming()))
              .isPresent();
      return needed ? Step.DONE : write(volume, volume.value().withReplacement(Optional.empty()));
    }
    Optional<Versioned<VolumeRecord>> incoming =
        cluster.volume(state.incoming()).filter(it -> it.value().visible() || it.value().trashed());
    if (state.phase() == Replacement.Phase.RELEASING) {
      return release(volume, state, incoming);
    }
    if (!state.failure().isEmpty()) {
      return switchBack(volume, state);
    }
    if (incoming.isEmpty()) {
      return advance(volume, state.failed("the restored volume was deleted"));
    }
    if (!cluster.isVerified(incoming.get().value())) {
      return Step.DONE;
    }
    return state.precedesSwitch()
        ? holds.attempt(
            state.phase() == Replacement.Phase.WAITING ? now() : state.sinceMillis(),
            () -> prepare(volume, state, incoming.get()),
            it -> advance(volume, state.failed(it)))
        : attemptSwitch(volume, state, incoming.get());
  }

  /** Gives up until the claim names the incoming volume. */
  private Step attemptSwitch(
      Versioned<VolumeRecord> volume, Replacement state, Versioned<VolumeRecord> incoming) {
    if (!state.together().isEmpty() && !RollbackTransitions.isAttached(incoming.value())) {
      return new JointReplacement(cluster, state)
          .commit(
              () -> switchOver(volume, state, incoming), it -> advance(volume, state.failed(it)));
    }
    if (RollbackTransitions.isAttached(incoming.value())
        || claims.templateOf(incoming.value()).isPresent()) {
      return switchOver(volume, state, incoming);
    }
    return holds.attempt(
        state.sinceMillis(),
        () -> {
          holds.requireIncoming(incoming.value());
          return switchOver(volume, state, incoming);
        },
        it -> advance(volume, state.failed(it)));
  }

  private Step switchBack(Versioned<VolumeRecord> volume, Replacement state) {
    return claims
        .rebind(state.reversed(), volume.value().spec().sizeBytes(), stalePodsOf(state))
        .map(VolumeHolds::waitFor)
        .orElseGet(() -> advance(volume, state.in(Replacement.Phase.RELEASING, now())));
  }

  private StalePods stalePodsOf(Replacement state) {
    return stalePods.computeIfAbsent(state, _ -> new StalePods());
  }

  private static boolean isReserved(VolumeRecord incoming, Replacement state) {
    return Replacement.unfinished(incoming)
        .filter(it -> it.displaced().equals(state.displaced()))
        .isPresent();
  }

  private Step prepare(
      Versioned<VolumeRecord> volume, Replacement state, Versioned<VolumeRecord> stored) {
    VolumeRecord incoming = stored.value();
    if (claims
        .bindingOf(volume.value())
        .filter(it -> it.claimUid().equals(state.before().claimUid()))
        .isEmpty()) {
      return advance(volume, state.failed("the claim was deleted"));
    }
    if (!isReserved(incoming, state)) {
      return ACTIVE.test(incoming)
          ? advance(volume, state.failed("the volume is being restored to another claim"))
          : write(
              stored,
              incoming
                  .withReplacement(Optional.of(state))
                  .withTrash(incoming.trash().map(TrashEntry::withHold)));
    }
    if (RestoreChanges.unfinished(incoming).isPresent()) {
      return RestoreChanges.hasFailed(incoming)
          ? advance(volume, state.failed(RestoreChanges.problem(incoming)))
          : VolumeHolds.waitFor("the restore is in progress");
    }
    if (claims.templateOf(incoming).isPresent()) {
      return advance(volume, state.failed("the volume was restored to another claim"));
    }
    holds.requireIncoming(incoming);
    holds.requireNoMigration(volume.value(), Exclusion.Request.REPLACE);
    // The switch also deletes pods that only wait.
    holds.requireDeletablePods(volume.value());
    Optional<String> others = new JointReplacement(cluster, state).waitingFor();
    if (others.isPresent()) {
      return VolumeHolds.waitFor(others.get());
    }
    if (state.phase() == Replacement.Phase.WAITING) {
      claims.requireRebindable(state, incoming.spec().sizeBytes());
      return advance(volume, state.in(Replacement.Phase.STOPPING, now()));
    }
    return holds
        .vacate(volume)
        .map(VolumeHolds::waitFor)
        .orElseGet(() -> advance(volume, state.in(Replacement.Phase.SWITCHING, now())));
  }

  private Step switchOver(
      Versioned<VolumeRecord> volume, Replacement state, Versioned<VolumeRecord> stored) {
    VolumeRecord displaced = volume.value();
    VolumeRecord incoming = stored.value();
    // Held too, so that a reversal discards no write.
    if (!incoming.replacement().equals(Optional.of(state)) && isReserved(incoming, state)) {
      return write(stored, incoming.withReplacement(Optional.of(state)));
    }
    // A claim cannot shrink. The file system grows when it is next mounted.
    VolumeRecord ready =
        VolumeUpdate.ofSize(
                SizeRange.atLeast(
                    Math.max(displaced.spec().sizeBytes(), incoming.spec().sizeBytes())))
            .applied(incoming.withTrash(Optional.empty()));

    // Only a recovered record can be in use here.
    Optional<String> waiting =
        RollbackTransitions.isAttached(displaced)
            ? holds.vacate(volume)
            : claims.rebind(state, ready.spec().sizeBytes(), stalePodsOf(state));
    if (waiting.isPresent()) {
      return VolumeHolds.waitFor(waiting.get());
    }
    return ready.equals(incoming) || cluster.volumes().swap(stored, ready).isPresent()
        ? advance(volume, state.in(Replacement.Phase.RELEASING, now()))
        : Step.AGAIN;
  }

  private Step release(
      Versioned<VolumeRecord> volume,
      Replacement state,
      Optional<Versioned<VolumeRecord>> incoming) {
    if (incoming.isPresent() && cluster.isVerified(incoming.get().value())) {
      VolumeRecord next = unreserved(incoming.get().value(), state);
      if (!next.equals(incoming.get().value())) {
        return write(incoming.get(), next);
      }
    }
    Optional<String> waiting =
        rebindIfUnbound(volume.value(), state).or(() -> holds.release(volume.value()));
    if (waiting.isPresent()) {
      return VolumeHolds.waitFor(waiting.get());
    }
    VolumeRecord ended =
        volume.value().withReplacement(Optional.of(state.in(Replacement.Phase.ENDED, now())));
    // A restored orchestrator may have the old binding again.
    boolean replaced = state.failure().isEmpty() && claims.bindingOf(ended).isEmpty();
    if (cluster.volumes().swap(volume, replaced ? trashed(ended, state) : ended).isPresent()) {
      events.volume(
          replaced ? state.incoming() : state.displaced(),
          replaced
              ? Events.normal(
                  "Replaced",
                  "The claim has restored data. Its former volume %s is in the trash.",
                  state.displaced())
              : Events.warning(
                  "ReplaceFailed",
                  "The claim keeps its volume: %s.",
                  state.failure().isEmpty() ? "it was bound again" : state.failure()));
      if (replaced && new ClaimDocuments(state.before().claim()).isManaged()) {
        events.volume(
            state.incoming(),
            Events.warning(
                "VolumeHandleChanged",
                "PersistentVolume %s comes from a manifest. Set its volumeHandle there to %s.",
                state.before().volumeName(),
                state.incoming()));
      }
    }
    return Step.AGAIN;
  }

  /**
   * A recovered record may predate a switch that has already removed the claim's PersistentVolume.
   */
  private Optional<String> rebindIfUnbound(VolumeRecord volume, Replacement state) {
    ClaimTemplate claim = state.before().claim();
    return state.failure().equals(Replacement.STORE_RESTORED)
            && claims.volumeOf(claim.namespace(), claim.name()).isEmpty()
        ? claims.rebind(state.reversed(), volume.spec().sizeBytes(), stalePodsOf(state))
        : Optional.empty();
  }

  /** A cancelled download is deleted. A failed one stays, so that the next attempt resumes it. */
  private static VolumeRecord unreserved(VolumeRecord incoming, Replacement state) {
    VolumeRecord free =
        isReserved(incoming, state) ? incoming.withReplacement(Optional.empty()) : incoming;
    return state.failure().equals(Rewind.CANCELLED)
            && RestoreChanges.active(free)
                .filter(it -> it.phase() == Restore.Phase.RESTORING)
                .isPresent()
        ? SnapshotChanges.sourceDeleted(RestoreChanges.released(free))
        : free;
  }

  private VolumeRecord trashed(VolumeRecord volume, Replacement state) {
    String own = VolumeParameter.KEEP_DELETED.in(volume.spec().settings());
    long keepMillis =
        Math.max(
            KEEP_MIN.toMillis(), (own.isEmpty() ? keepDeleted : Durations.parse(own)).toMillis());
    long now = cluster.nodes().time().latestMillis();
    ClaimTemplate claim = new ClaimDocuments(state.before().claim()).withoutOwner();
    return new TrashEntry(
            now, now + keepMillis, new ClaimDocuments(claim).isRetained(), Optional.of(claim))
        .appliedTo(volume);
  }

  private long now() {
    return cluster.platform().epochMillis();
  }

  private Step advance(Versioned<VolumeRecord> volume, Replacement next) {
    return write(volume, volume.value().withReplacement(Optional.of(next)));
  }

  private Step write(Versioned<VolumeRecord> volume, VolumeRecord next) {
    var _ = cluster.volumes().swap(volume, next);
    return Step.AGAIN;
  }
}
