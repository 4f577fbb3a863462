package io.ashlar.cli.migrate;

import com.fasterxml.jackson.databind.JsonNode;
import io.ashlar.cli.claim.ClaimBinding;
import io.ashlar.cli.claim.ClaimId;
import io.ashlar.cli.claim.ClaimOwner;
import io.ashlar.cli.claim.ClaimWorkloads;
import io.ashlar.cli.claim.ObjectApi;
import io.ashlar.cli.claim.Pending;
import io.ashlar.cli.claim.Workload;
import io.ashlar.cli.support.ExitCodes;
import io.ashlar.cli.support.Failure;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * What each {@link Phase} does. A step is repeated from its beginning until it returns, and stores
 * the next phase last.
 *
 * <p>From STOPPING to SWITCHING the claim is held Pending and the old volume belongs to a temporary
 * claim. So the verified copy cannot become stale, even if something starts the workload.
 */
final class MigrationSteps {
  private final ObjectApi api;
  private final MigrationStore store;
  private final ClaimId id;
  private final MigrationState state;
  private final Run run;
  private final Plan plan;
  private final String source;
  private final ClaimBinding binding;
  private final ClaimWorkloads workloads;
  private final ClaimId sourceClaim;
  private final ClaimId targetClaim;
  private final CopyPod firstPod;
  private final CopyPod lastPod;

  /**
   * What one command knows beyond the stored state.
   *
   * @param scaled the workloads that it has scaled down in the current phase
   */
  record Run(boolean operatorPaused, Set<String> scaled) {}

  MigrationSteps(ObjectApi api, MigrationStore store, ClaimId id, MigrationState state, Run run) {
    this.run = run;
    this.api = api;
    this.store = store;
    this.id = id;
    this.state = state;
    plan = state.plan;
    source = plan.source().name();
    binding = new ClaimBinding(api);
    workloads = new ClaimWorkloads(api, id);
    sourceClaim = new ClaimId(id.namespace(), plan.temporaryName("source"));
    targetClaim = new ClaimId(id.namespace(), plan.temporaryName("target"));
    firstPod = new CopyPod(api, id, plan.temporaryName("first"));
    lastPod = new CopyPod(api, id, plan.temporaryName("last"));
  }

  /**
   * The first pass. Where the access mode admits no second pod it only mounts the new volume, which
   * still finds problems with the class, the image and admission before there is any downtime.
   */
  void copy(String image) throws Failure, Pending, InterruptedException {
    var _ = unchangedClaim();
    if (api.find(targetClaim.path()).isEmpty()) {
      api.create(id.collection("persistentvolumeclaims"), manifests().target());
    }
    Optional<PodTraits> running = workloadTraits();
    boolean exclusive = ClaimManifests.hasMode(state.claim, "ReadWriteOncePod");
    try {
      firstPod.run(
          new CopyPod.Spec(
              image,
              exclusive ? Optional.empty() : Optional.of(id.name()),
              targetClaim.name(),
              ClaimManifests.isBlock(state.claim),
              false,
              running.orElse(state.traits),
              running.isPresent() && !ClaimManifests.isShared(state.claim)));
    } catch (CopyPod.Failed failed) {
      firstPod.delete();
      throw copyFailure(failed.getMessage());
    }
  }

  void pauseAfterCopy() throws Failure, Pending, InterruptedException {
    firstPod.delete();
  }

  /** Meets admission policies and quotas while the workload still runs. */
  void prepareStop() throws Failure, Pending, InterruptedException {
    state.claim = ClaimBinding.manifestOf(unchangedClaim());
    state.traits = workloadTraits().orElse(state.traits);
    state.target =
        api.find(targetClaim.path())
            .filter(ClaimBinding::isBound)
            .map(ClaimBinding::volumeOf)
            .orElseThrow(() -> Pending.waitingFor("claim " + targetClaim + " to bind"));
    requireStoppable();
    if (api.find(sourceClaim.path()).isEmpty()) {
      api.checkAdmission(id.collection("persistentvolumeclaims"), manifests().migrated());
    }
    binding.hold(manifests().source(), source, source);
    enter(Phase.STOPPING);
  }

  private Optional<PodTraits> workloadTraits() throws Failure, Pending, InterruptedException {
    return PodTraits.of(
        workloads.pods().stream()
            .filter(it -> !ObjectApi.name(it).equals(firstPod.name()))
            .toList());
  }

  private void requireStoppable() throws Failure, Pending, InterruptedException {
    Optional<ClaimOwner> owner = ClaimOwner.of(api.find(id.path()).orElse(state.claim));
    if (owner.isPresent() && !run.operatorPaused()) {
      owner.get().requirePaused(api);
    }
    workloads.requireStoppable(List.of(firstPod.name()));
  }

  void stop() throws Failure, Pending, InterruptedException {
    firstPod.remove();
    requireSameSource();
    binding.retain(source);
    binding.retain(state.target);
    if (!claimNames(state.target)) {
      stopWorkloads();
    }
    binding.hold(manifests().migrated(), state.target, source);
    enter(Phase.VERIFYING);
  }

  void verify(String image) throws Failure, Pending, InterruptedException {
    requireSameSource();
    binding.requireAvailable(source, List.of(sourceClaim));
    binding.hold(manifests().migrated(), state.target, state.target);
    binding.bind(manifests().source(), source, source);
    binding.bind(manifests().target(), state.target, state.target);
    try {
      lastPod.run(
          new CopyPod.Spec(
              image,
              Optional.of(sourceClaim.name()),
              targetClaim.name(),
              ClaimManifests.isBlock(state.claim),
              true,
              state.traits,
              false));
      enter(Phase.SWITCHING);
    } catch (CopyPod.Failed failed) {
      state.failure = failed.getMessage();
      enter(Phase.RESTORING);
    }
  }

  void switchOver() throws Failure, Pending, InterruptedException {
    lastPod.remove();
    binding.release(targetClaim);
    binding.bind(manifests().migrated(), state.target, state.target);
    binding.setReclaimPolicy(id, state.target, plan.targetPolicy());
    workloads.start(state.workloads);
    binding.release(sourceClaim);
    enter(Phase.DONE);
  }

  /** Always fails, with the error of the last pass. */
  void restore() throws Failure, Pending, InterruptedException {
    returnToSource();
    enter(Phase.COPYING);
    throw copyFailure(state.failure);
  }

  void cancel() throws Failure, Pending, InterruptedException {
    returnToSource();
    enter(Phase.DISCARDING);
  }

  /** The only step that deletes a volume. The user's claim has never been bound to it. */
  void discard() throws Failure, Pending, InterruptedException {
    firstPod.remove();
    binding.release(sourceClaim);
    Optional<JsonNode> claim = api.find(targetClaim.path());
    if (claim.isPresent()) {
      if (ClaimBinding.isBound(claim.get()) && !ObjectApi.isTerminating(claim.get())) {
        binding.setReclaimPolicy(targetClaim, ClaimBinding.volumeOf(claim.get()), "Delete");
      }
      api.delete(targetClaim.path(), claim.get());
    }
    store.delete();
  }

  void revert() throws Failure, Pending, InterruptedException {
    returnToSource();
    binding.release(targetClaim);
    store.delete();
  }

  /** Checks that a rollback can succeed, and stores its first phase. */
  void beginRollback() throws Failure, Pending, InterruptedException {
    Phase next = state.phase.rollback();
    if (next != state.phase && next != Phase.DISCARDING) {
      requireSameSource();
      binding.requireAvailable(source, List.of(id, sourceClaim));
      if (state.phase == Phase.DONE) {
        requireStillMigrated(api.find(id.path()));
        requireStoppable();
      }
      Optional<JsonNode> claim = binding.findExpected(id, List.of(source, state.target));
      // An owner may have been replaced since, and Kubernetes deletes a claim whose owner is gone.
      claim.ifPresent(it ->
          state
              .claim
              .withObject("/metadata")
              .putArray("ownerReferences")
              .addAll(it.at("/metadata/ownerReferences").valueStream().toList()));
    }
    enter(next);
  }

  private void requireStillMigrated(Optional<JsonNode> claim) throws Failure {
    if (claim.filter(it -> ClaimBinding.volumeOf(it).equals(state.target)).isEmpty()) {
      throw new Failure(
          ExitCodes.FAILED,
          "claim %s no longer has volume %s, to which it was migrated".formatted(id, state.target),
          "The old data is in PersistentVolume %s. Bind it to a claim by hand.".formatted(source));
    }
  }

  private void returnToSource() throws Failure, Pending, InterruptedException {
    firstPod.remove();
    lastPod.remove();
    requireSameSource();
    binding.release(sourceClaim);
    if (!claimNames(source)) {
      stopWorkloads();
    }
    binding.bind(state.claim, source, state.target);
    binding.setReclaimPolicy(id, source, plan.source().policy());
    workloads.start(state.workloads);
  }

  private void stopWorkloads() throws Failure, Pending, InterruptedException {
    requireStoppable();
    List<String> known = state.workloads.stream().map(Workload::reference).toList();
    if (state.workloads.addAll(
        workloads.find().stream().filter(it -> !known.contains(it.reference())).toList())) {
      store.save(state);
    }
    workloads.stop(state.workloads, run.scaled());
  }

  private boolean claimNames(String volume) throws Failure, Pending, InterruptedException {
    return binding
        .findExpected(id, List.of(source, state.target))
        .filter(it -> ClaimBinding.hasVolume(it, volume))
        .isPresent();
  }

  private JsonNode unchangedClaim() throws Failure, Pending, InterruptedException {
    return api.find(id.path())
        .filter(it -> ClaimBinding.hasVolume(it, source))
        .orElseThrow(() ->
            new Failure(
                ExitCodes.FAILED,
                "claim %s was deleted or replaced during its migration".formatted(id),
                "Delete the unfinished copy with --rollback."));
  }

  private void requireSameSource() throws Failure, Pending, InterruptedException {
    if (!binding.volume(source).at("/metadata/uid").asText().equals(plan.source().uid())) {
      throw new Failure(
          ExitCodes.FAILED,
          "PersistentVolume %s was deleted and created again, and may be blank".formatted(source),
          "The copy is in PersistentVolume %s. Check both, and bind one to the claim by hand."
              .formatted(state.target));
    }
  }

  private Failure copyFailure(String reason) {
    return new Failure(
        ExitCodes.FAILED,
        "the copy failed: " + reason,
        "Claim %s is on its old volume. Repeat the command to retry, or add --rollback to delete the copy and start over, for example with a larger --size."
            .formatted(id));
  }

  private ClaimManifests manifests() {
    return new ClaimManifests(plan, state.claim);
  }

  private void enter(Phase next) throws Failure, Pending, InterruptedException {
    if (next == Phase.DONE || next == Phase.COPYING) {
      state.workloads.clear(); // they run, and their counts may change before the next stop
    }
    run.scaled().clear();
    state.phase = next;
    store.save(state);
  }
}
