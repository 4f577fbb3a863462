package io.ashlar.controller.reconcile.volume;

import io.ashlar.controller.nodes.AgentException;
import io.ashlar.controller.reconcile.Cluster;
import io.ashlar.controller.reconcile.Step;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.store.Records.Versioned;
import io.ashlar.model.Member;
import java.time.Duration;
import java.util.List;

/**
 * Releases a clone's source snapshot once every in-sync replica has been filled from it. The other
 * replicas get their data by resync. Runs on the volume's reconcile thread.
 */
public final class CloneProgress {
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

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

  private boolean isFilled(Member member) throws AgentException {
    return cluster.agents().listReplicas(member.node()).stream()
        .filter(replica -> replica.incarnation() == member.incarnation())
        .anyMatch(replica -> !replica.needsSource());
  }
}
