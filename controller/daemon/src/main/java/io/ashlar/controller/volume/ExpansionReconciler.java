package io.ashlar.controller.volume;

import io.ashlar.controller.cluster.Cluster;
import io.ashlar.controller.directory.AgentException;
import io.ashlar.controller.metadata.Records.Versioned;
import io.ashlar.controller.platform.Step;
import io.ashlar.controller.state.Operations.Expanding;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.model.Attachment;
import io.ashlar.model.CoordinatorRef;
import io.ashlar.model.Member;
import io.ashlar.model.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Propagates a changed size or spec to the replicas and then to the attached node, so the device
 * never outgrows an in-sync replica. Unreachable replicas stay pending until they return. Runs on
 * the volume's reconcile thread.
 */
public final class ExpansionReconciler {
  private static final Duration RETRY = Duration.ofSeconds(1);

  private final Cluster cluster;

  public ExpansionReconciler(Cluster cluster) {
    this.cluster = cluster;
  }

  public Step step(Versioned<VolumeRecord> volume) {
    VolumeRecord record = volume.value();
    List<Long> noted = record.operations().expanding().map(Expanding::replicas).orElseThrow();
    List<Member> members =
        record.replicas().stream()
            .filter(member -> noted.contains(member.replica()))
            .filter(member -> !record.attachedTo(member.node())) // its device grows at once
            .toList();
    List<Long> left = new ArrayList<>();
    StringBuilder problem = new StringBuilder();
    Map<Member, Optional<AgentException>> outcomes =
        cluster.toAll(
            members,
            member ->
                cluster.agents().resize(member.node(), record.id(), record.spec().sizeBytes()));
    outcomes.forEach((member, failure) ->
        failure.ifPresent(why -> {
          left.add(member.replica());
          problem.append(why.getMessage()).append("; ");
        }));
    if (inSyncLeft(record, left) || isQuarantinedWhereAttached(record)) {
      promptCoordinator(record).ifPresent(why -> problem.append(why.getMessage()));
      record.replicas().stream()
          .filter(member -> record.attachedTo(member.node()))
          .forEach(member -> left.add(member.replica()));
    } else {
      Optional<AgentException> failure = resizeAttached(record);
      if (failure.isPresent()) {
        return Step.after(RETRY, "%s", failure.get().getMessage());
      }
    }
    // Every write triggers another step, so an unchanged record would be rewritten without a pause.
    if (left.isEmpty() || !Set.copyOf(left).equals(Set.copyOf(noted))) {
      cluster.volumes().swap(volume, record.expandingStill(left));
    }
    return left.isEmpty() ? Step.AGAIN : Step.after(RETRY, "%s", problem);
  }

  /** That node refuses the new size until the replica is retried. */
  private boolean isQuarantinedWhereAttached(VolumeRecord record) {
    return record.replicas().stream()
        .anyMatch(it -> record.attachedTo(it.node()) && cluster.health().isQuarantined(it));
  }

  /** Whether an in-sync replica is pending, so that the device must not grow yet. */
  private boolean inSyncLeft(VolumeRecord record, List<Long> left) {
    return record.membership().members().stream()
        .anyMatch(member -> member.inSync() && left.contains(member.replica()));
  }

  /**
   * An idle coordinator evicts an unreachable replica only once it knows that this waits for it.
   */
  private Optional<AgentException> promptCoordinator(VolumeRecord record) {
    Optional<NodeId> node =
        record
            .membership()
            .coordinator()
            .map(CoordinatorRef::node)
            .filter(record::attachedTo)
            .filter(cluster.nodes()::isReachable);
    try {
      if (node.isPresent()) {
        cluster.agents().openCoordinator(node.get(), record.id());
      }
      return Optional.empty();
    } catch (AgentException failed) {
      return Optional.of(failed);
    }
  }

  private Optional<AgentException> resizeAttached(VolumeRecord record) {
    if (record.membership().attachment().isEmpty()) {
      return Optional.empty();
    }
    Attachment attachment = record.membership().attachment().get();
    try {
      cluster.agents().resize(attachment.node(), record.id(), record.spec().sizeBytes());
      return Optional.empty();
    } catch (AgentException failed) {
      return Optional.of(failed);
    }
  }
}
