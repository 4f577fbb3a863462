package io.ashlar.controller.volume;

import io.ashlar.controller.cluster.Cluster;
import io.ashlar.controller.directory.AgentException;
import io.ashlar.controller.metadata.Records.Versioned;
import io.ashlar.controller.platform.Step;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.model.Member;
import java.time.Duration;
import java.util.List;

/**
 * Ends a clone's deferral when {@link HydrationPolicy} says so, and releases its source snapshot
 * once every in-sync replica has been filled from it. The other replicas get their data by resync.
 * Runs on the volume's reconcile thread.
 */
public final class CloneProgress {
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

  private static final Duration DEFERRED_POLL_INTERVAL = Duration.ofSeconds(3);

  private final Cluster cluster;

  public CloneProgress(Cluster cluster) {
    this.cluster = cluster;
  }

  public Step step(Versioned<VolumeRecord> volume) {
    VolumeRecord record = volume.value();
    if (!record.needsSource()) {
      return Step.DONE;
    }
    List<Member> members = record.membership().members().stream().filter(Member::inSync).toList();
    if (isDeferred(record, members)) {
      return Step.after(DEFERRED_POLL_INTERVAL, "the clone defers copying its source");
    }
    try {
      for (Member member : members) {
        if (!isFilled(member)) {
          return Step.after(POLL_INTERVAL, "node %s is filling the clone", member.node());
        }
      }
    } catch (AgentException failed) {
      return Step.after(POLL_INTERVAL, "%s", failed.getMessage());
    }
    // Fails if the members have changed meanwhile.
    cluster.volumes().swap(volume, record.takenOver());
    return Step.AGAIN;
  }

  /** All replicas defer, or none: one that has started or cannot be asked starts the others. */
  private boolean isDeferred(VolumeRecord record, List<Member> members) {
    boolean deferred =
        HydrationPolicy.mayDefer(cluster, record)
            && members.stream().allMatch(member -> hydrate(record, member, false));
    if (!deferred) {
      members.forEach(member -> hydrate(record, member, true));
    }
    return deferred;
  }

  private boolean hydrate(VolumeRecord record, Member member, boolean start) {
    try {
      return cluster.nodes().isReachable(member.node())
          && cluster.agents().hydrate(member.node(), record.id(), start);
    } catch (AgentException failed) {
      return false; // asked again at the next step
    }
  }

  private boolean isFilled(Member member) throws AgentException {
    return cluster.agents().listReplicas(member.node()).stream()
        .filter(replica -> replica.incarnation() == member.incarnation())
        .anyMatch(replica -> !replica.needsSource());
  }
}
