package io.ashlar.cli.migrate;

import com.fasterxml.jackson.databind.JsonNode;
import io.ashlar.cli.claim.ClaimBinding;
import io.ashlar.cli.claim.ClaimId;
import io.ashlar.cli.claim.ClaimOwner;
import io.ashlar.cli.claim.ClaimWorkloads;
import io.ashlar.cli.claim.ObjectApi;
import io.ashlar.cli.claim.Pending;
import io.ashlar.cli.claim.Workload;
import io.ashlar.cli.client.binding.Urls;
import io.ashlar.cli.support.ExitCodes;
import io.ashlar.cli.support.Failure;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/** Starts, resumes or rolls back the migration of one claim, and runs its steps. */
public final class Migration {
  private final ObjectApi api;
  private final String namespace;
  private final ClaimId id;
  private final Operator operator;
  private final MigrationStore store;
  private final String runner = UUID.randomUUID().toString();
  private Optional<Phase> announced = Optional.empty();
  private String image;
  private final Set<String> scaled = new HashSet<>();
  private boolean operatorPaused;

  /** The user of the command. */
  public interface Operator {
    /** Throws unless the user agrees. */
    void confirm(String question) throws Failure;

    /** Announces a step, and restarts the timeout. */
    void announce(String step);

    /** Pauses before the next attempt, or throws if the timeout has expired. */
    void await(Pending pending) throws Failure, InterruptedException;
  }

  /** How a command has ended. */
  public enum Result {
    UNCHANGED,
    COPIED,
    MIGRATED,
    CANCELLED,
    REVERTED
  }

  /**
   * @param volume the PersistentVolume that the claim has now
   * @param retainedVolume the one that it had before; empty if there is none
   */
  public record Outcome(
      String claim, Result result, String storageClass, String volume, String retainedVolume) {}

  private interface Attempt<T> {
    T run() throws Failure, Pending, InterruptedException;
  }

  /**
   * @param namespace of the installation
   * @param image of the copy pods; empty for that of the node daemons
   */
  public Migration(ObjectApi api, String namespace, ClaimId id, String image, Operator operator) {
    this.api = api;
    this.namespace = namespace;
    this.id = id;
    this.image = image;
    this.operator = operator;
    this.store = new MigrationStore(api, namespace, id);
  }

  /** Takes the user's word that no operator creates the claim again. */
  public Migration withOperatorPaused(boolean paused) {
    operatorPaused = paused;
    return this;
  }

  public Outcome migrate(MigrationRequest request) throws Failure, InterruptedException {
    Optional<Outcome> nothingToDo = retry(() -> begin(request));
    return nothingToDo.isPresent() ? nothingToDo.get() : finish(request.copyOnly());
  }

  /** Whether the claim has a migration, finished or not. */
  public boolean isRecorded() throws Failure, InterruptedException {
    return retry(store::load).isPresent();
  }

  public Outcome rollBack() throws Failure, InterruptedException {
    var _ = retry(this::beginRollback);
    return finish(false);
  }

  private Optional<Outcome> begin(MigrationRequest request)
      throws Failure, Pending, InterruptedException {
    Optional<MigrationState> stored = store.load();
    Optional<MigrationState> next = stored.filter(it -> it.phase != Phase.DONE);
    if (next.isPresent()) {
      requireResumable(next.get(), request);
    } else {
      next = new Planner(api, id).plan(request);
    }
    if (next.isEmpty()) {
      return Optional.of(unchanged(stored));
    }
    MigrationState state = next.get();
    if (state.phase == Phase.COPYING && !request.copyOnly()) {
      operator.confirm(question(state.plan));
    }
    state.runner = runner;
    store.save(state);
    return Optional.empty();
  }

  private Outcome unchanged(Optional<MigrationState> done)
      throws Failure, Pending, InterruptedException {
    JsonNode claim = api.find(id.path()).orElseThrow(() -> Pending.waitingFor("claim " + id));
    String volume = ClaimBinding.volumeOf(claim);
    return new Outcome(
        id.toString(),
        Result.UNCHANGED,
        claim.at("/spec/storageClassName").asText(),
        volume,
        done.filter(it -> it.target.equals(volume)).map(it -> it.plan.source().name()).orElse(""));
  }

  private void requireResumable(MigrationState state, MigrationRequest request) throws Failure {
    Plan plan = state.plan;
    if (state.phase.isRollback()) {
      throw new Failure(
          ExitCodes.FAILED,
          "a rollback of claim %s is unfinished".formatted(id),
          "Finish it first, with --rollback.");
    }
    if (differs(request.storageClass(), plan.storageClass())
        || differs(request.size(), plan.size())
        || differs(request.sectorSize(), plan.sectorSize())) {
      throw new Failure(
          ExitCodes.FAILED,
          "claim %s is being migrated with other options: %s in class %s"
              .formatted(id, plan.size(), plan.storageClass()),
          "Resume that by leaving the options out, or cancel it with --rollback.");
    }
    if (request.copyOnly() && state.phase != Phase.COPYING) {
      throw new Failure(
          ExitCodes.FAILED,
          "the migration of claim %s is past its first pass, and the workload may be stopped"
              .formatted(id),
          "Resume it without --copy-only, or use --rollback.");
    }
  }

  private static boolean differs(String option, String planned) {
    return !option.isEmpty() && !option.equals(planned);
  }

  private String question(Plan plan) throws Failure, Pending, InterruptedException {
    ClaimWorkloads workloads = new ClaimWorkloads(api, id);
    StringBuilder text = new StringBuilder();
    for (Workload each : workloads.find()) {
      text.append(
          "For the last pass, %s is scaled from %d to %d. "
              .formatted(each.reference(), each.replicas(), each.stoppedReplicas()));
    }
    for (String pod : workloads.unmanagedPods()) {
      if (!pod.startsWith(plan.temporaryName(""))) {
        text.append("You will have to stop pod %s before the last pass. ".formatted(pod));
      }
    }
    api.find(id.path())
        .flatMap(ClaimOwner::of)
        .ifPresent(it -> text.append("%s must be paused for the last pass. ".formatted(it)));
    return text
        + "Move claim %s to a volume of %s in class %s?"
            .formatted(id, plan.size(), plan.storageClass());
  }

  private MigrationState beginRollback() throws Failure, Pending, InterruptedException {
    MigrationState state =
        store
            .load()
            .orElseThrow(() ->
                new Failure(
                    ExitCodes.NOT_FOUND,
                    "claim %s has no migration to roll back".formatted(id),
                    "It has been rolled back already, was never migrated, or its old volume is"
                        + " deleted."));
    if (!state.phase.isRollback() && state.phase.rollback() == Phase.REVERTING) {
      operator.confirm(
          "What was written since the migration stays on volume %s and is not copied back. Restart the workload of claim %s on volume %s?"
              .formatted(state.target, id, state.plan.source().name()));
    }
    state.runner = runner;
    new MigrationSteps(api, store, id, state, new MigrationSteps.Run(operatorPaused, scaled))
        .beginRollback();
    return state;
  }

  private Outcome finish(boolean copyOnly) throws Failure, InterruptedException {
    while (true) {
      Optional<Outcome> ended = retry(() -> step(copyOnly));
      if (ended.isPresent()) {
        return ended.get();
      }
    }
  }

  private Optional<Outcome> step(boolean copyOnly) throws Failure, Pending, InterruptedException {
    MigrationState state =
        store
            .load()
            .filter(it -> it.runner.equals(runner))
            .orElseThrow(() ->
                new Failure(
                    ExitCodes.FAILED,
                    "another command has taken over the migration of claim " + id,
                    "Follow that command."));
    if (state.phase != Phase.DONE && !announced.equals(Optional.of(state.phase))) {
      announced = Optional.of(state.phase);
      operator.announce(state.phase.description());
    }
    MigrationSteps steps =
        new MigrationSteps(api, store, id, state, new MigrationSteps.Run(operatorPaused, scaled));
    switch (state.phase) {
      case COPYING -> {
        steps.copy(image());
        if (copyOnly) {
          steps.pauseAfterCopy();
          return onSource(state, Result.COPIED, "");
        }
        steps.prepareStop();
      }
      case STOPPING -> steps.stop();
      case VERIFYING -> steps.verify(image());
      case SWITCHING -> steps.switchOver();
      case RESTORING -> steps.restore();
      case CANCELLING -> steps.cancel();
      case DISCARDING -> {
        steps.discard();
        return onSource(state, Result.CANCELLED, "");
      }
      case REVERTING -> {
        steps.revert();
        return onSource(state, Result.REVERTED, state.target);
      }
      case DONE -> {
        return Optional.of(
            new Outcome(
                id.toString(),
                Result.MIGRATED,
                state.plan.storageClass(),
                state.target,
                state.plan.source().name()));
      }
    }
    return Optional.empty();
  }

  private Optional<Outcome> onSource(MigrationState state, Result result, String retained) {
    return Optional.of(
        new Outcome(
            id.toString(),
            result,
            state.claim.at("/spec/storageClassName").asText(),
            state.plan.source().name(),
            retained));
  }

  private String image() throws Failure, Pending, InterruptedException {
    if (image.isEmpty()) {
      image =
          api.find(
                  "/apis/apps/v1/namespaces/%s/daemonsets/ashlar-node"
                      .formatted(Urls.encode(namespace)))
              .map(it -> it.at("/spec/template/spec/containers/0/image").asText())
              .orElseThrow(() ->
                  new Failure(
                      ExitCodes.FAILED,
                      "there is no DaemonSet ashlar-node in namespace " + namespace,
                      "Install Ashlar, or name its image with --image."));
    }
    return image;
  }

  private <T> T retry(Attempt<T> attempt) throws Failure, InterruptedException {
    while (true) {
      try {
        return attempt.run();
      } catch (Pending pending) {
        operator.await(pending);
      }
    }
  }
}
