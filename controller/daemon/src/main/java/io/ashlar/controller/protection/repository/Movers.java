package io.ashlar.controller.protection.repository;

import io.ashlar.control.v1.BackupAgentGrpc;
import io.ashlar.control.v1.BackupAgentGrpc.BackupAgentBlockingStub;
import io.ashlar.control.v1.JobRef;
import io.ashlar.control.v1.JobSpec;
import io.ashlar.control.v1.JobStatus;
import io.ashlar.control.v1.JobStatus.State;
import io.ashlar.control.v1.RenewCredentialsRequest;
import io.ashlar.control.v1.TargetAccess;
import io.ashlar.controller.directory.NodeChannels;
import io.ashlar.controller.directory.NodeDirectory;
import io.ashlar.controller.directory.NodeStatus;
import io.ashlar.controller.directory.health.Presence;
import io.ashlar.controller.platform.Platform;
import io.ashlar.controller.platform.Step;
import io.ashlar.controller.state.Attempt;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.state.RefusedException.Kind;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.model.Attachment;
import io.ashlar.model.Member;
import io.ashlar.model.NodeId;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/** Calls the data movers of the nodes, and chooses among them. */
public record Movers(NodeChannels channels, NodeDirectory nodes, Platform platform) {
  public static final Duration TIMEOUT = Duration.ofSeconds(20);
  public static final Duration POLL_INTERVAL = Duration.ofMillis(200);
  public static final Step POLL = Step.after(POLL_INTERVAL, "a job is running");

  private static final int NODES_TRIED_MAX = 5;

  public <R> R call(String node, Duration timeout, Function<BackupAgentBlockingStub, R> rpc) {
    NodeId id = new NodeId(node);
    var channel = channels.to(id).orElseThrow(() -> nodeFailure("the node is unreachable"));
    try {
      return rpc.apply(
          BackupAgentGrpc.newBlockingStub(channel)
              .withDeadlineAfter(timeout.toMillis(), TimeUnit.MILLISECONDS));
    } catch (StatusRuntimeException failed) {
      String message = failed.getMessage().replaceFirst("^FAILED_PRECONDITION: ", "");
      throw nodes.isAtFault(id, failed)
          ? nodeFailure(message)
          : new RefusedException(Kind.UNREACHABLE, "%s", message);
    }
  }

  /** As a refusal's cause: the node has not responded, which says nothing about the target. */
  private static final class NodeFailure extends Exception {}

  private static RefusedException nodeFailure(String message) {
    RefusedException refusal = new RefusedException(Kind.UNREACHABLE, "%s", message);
    refusal.initCause(new NodeFailure());
    return refusal;
  }

  /**
   * Runs calls that any storage node can serve, and repeats them on the next while a node fails.
   */
  public <R> R onAnyNode(int turn, Function<String, R> calls) {
    List<NodeId> candidates = all();
    String last = "";
    for (int tried = 0; tried < Math.min(candidates.size(), NODES_TRIED_MAX); tried++) {
      NodeId node = candidates.get(Math.floorMod((long) turn + tried, candidates.size()));
      try {
        return calls.apply(node.value());
      } catch (RefusedException refused) {
        if (!(refused.getCause() instanceof NodeFailure)) {
          throw refused;
        }
        last = " (node %s: %s)".formatted(node, refused.getMessage());
      }
    }
    throw new RefusedException(
        Kind.UNREACHABLE, "no storage node is reachable%s: see 'ashlar node list'", last);
  }

  /** A failed call is reported as a failed job, here and below. */
  public JobStatus poll(Attempt attempt, Duration timeout) {
    return status(attempt, timeout, stub -> stub.getJob(ref(attempt)));
  }

  /** Polls the job, and starts it if the node does not know it. */
  public JobStatus run(Attempt attempt, Supplier<JobSpec.Builder> spec) {
    JobStatus status = poll(attempt, TIMEOUT);
    return status.getState() == State.UNKNOWN
        ? status(attempt, TIMEOUT, stub -> stub.startJob(spec.get().setId(attempt.job()).build()))
        : status;
  }

  /** Gives a job the target's current credentials if it asks for them. Returns its status. */
  public JobStatus renewing(Attempt attempt, JobStatus status, Supplier<TargetAccess> target) {
    return status.getWantsCredentials()
        ? status(
            attempt,
            TIMEOUT,
            stub ->
                stub.renewCredentials(
                    RenewCredentialsRequest.newBuilder()
                        .setJob(attempt.job())
                        .setTarget(target.get())
                        .build()))
        : status;
  }

  /** Whether the job has stopped or is out of reach. Safety never depends on it. */
  public boolean cancel(Attempt attempt) {
    return !attempt.started()
        || status(attempt, TIMEOUT, stub -> stub.cancelJob(ref(attempt))).getState()
            != State.RUNNING;
  }

  /** Ends a failed attempt. */
  public Attempt failed(Attempt attempt, JobStatus status) {
    var _ = cancel(attempt);
    return attempt.failed(
        status.getMessage(), status.getState() != State.INTERRUPTED, platform.epochMillis());
  }

  private JobStatus status(
      Attempt attempt, Duration timeout, Function<BackupAgentBlockingStub, JobStatus> rpc) {
    try {
      return call(attempt.node(), timeout, rpc);
    } catch (RefusedException | IllegalArgumentException failed) {
      return JobStatus.newBuilder()
          .setState(isTransient(failed) ? State.INTERRUPTED : State.FAILED)
          .setMessage(failed.getMessage())
          .build();
    }
  }

  public static boolean isTransient(RuntimeException failure) {
    return failure instanceof RefusedException refused
        && (refused.kind() == Kind.UNREACHABLE || refused.kind() == Kind.IN_PROGRESS);
  }

  private static JobRef ref(Attempt attempt) {
    return JobRef.newBuilder().setId(attempt.job()).build();
  }

  /** Reachable nodes with an in-sync replica; the one that runs the application comes last. */
  public List<NodeId> replicasOf(VolumeRecord volume) {
    return volume.membership().members().stream()
        .filter(it -> it.inSync() && nodes.observations().presence(it) != Presence.QUARANTINED)
        .map(Member::node)
        .filter(nodes::isReachable)
        .sorted(Comparator.comparing(volume::usedBy))
        .toList();
  }

  /** For jobs that need no replica. A job carries credentials, so compute-only nodes get none. */
  public List<NodeId> all() {
    return nodes.all().stream()
        .filter(it -> it.reachable() && !it.computeOnly())
        .map(NodeStatus::id)
        .toList();
  }

  public Optional<Attachment> attachmentTo(NodeId node) {
    return nodes.find(node).map(it -> new Attachment(node, it.record().bootId()));
  }

  /** Successive turns try different nodes. */
  public static Optional<NodeId> pick(List<NodeId> candidates, int turn) {
    return candidates.isEmpty()
        ? Optional.empty()
        : Optional.of(candidates.get(Math.floorMod(turn, candidates.size())));
  }
}
