package io.ashlar.controller.protection.standby;

import io.ashlar.control.v1.DecideRequest;
import io.ashlar.controller.cluster.Cluster;
import io.ashlar.controller.protection.repository.BackupRecords;
import io.ashlar.controller.protection.repository.Movers;
import io.ashlar.controller.protection.repository.TargetCredentials;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.state.RefusedException.Kind;
import io.ashlar.controller.state.Sha256;
import io.ashlar.controller.state.VolumeRecord;
import java.util.function.Predicate;

/**
 * Decides, in the target, which volume continues from a final backup: the demoted one or one
 * standby. Neither cluster sees the other's volumes, and their backups appear too late for this.
 */
public record Succession(
    Cluster cluster, BackupRecords catalog, Movers movers, TargetCredentials credentials) {
  private static final String CANCELLED = "cancelled";
  private static final String PROMOTED = "promoted";

  /** Whether the volume may be written from now on. Blocks. */
  public boolean claim(String target, VolumeRecord volume, String finalBackup, boolean cancelling) {
    // The group first, so that a cancellation and a promotion do not divide it between them.
    String outcome = cancelling ? CANCELLED : PROMOTED;
    return catalog
            .byId(finalBackup)
            .map(it -> wins(target, it.value().manifest().group(), outcome))
            .orElse(true)
        && wins(target, finalBackup, volume.id().value());
  }

  /**
   * Whether a demoted volume may give up its writes for a rival's. If both are told to, each would
   * follow the other. Blocks.
   *
   * @param fork the same text in both clusters
   * @param isWithdrawn whether the volume of a final backup has taken writes again
   */
  public boolean mayResync(
      String target, String fork, String finalBackup, Predicate<String> isWithdrawn) {
    String subject = "resync/" + fork;
    String winner = decide(target, subject, finalBackup);
    while (!winner.equals(finalBackup) && isWithdrawn.test(winner)) {
      subject += "/" + winner;
      winner = decide(target, subject, finalBackup);
    }
    return winner.equals(finalBackup);
  }

  private boolean wins(String target, String subject, String proposal) {
    return decide(target, subject, proposal).equals(proposal);
  }

  /** Returns the first proposal that any cluster has made. */
  private String decide(String target, String subject, String proposal) {
    DecideRequest request =
        DecideRequest.newBuilder()
            .setTarget(credentials.access(target))
            .setSubject(Sha256.hex(subject))
            .setProposal(proposal)
            .build();
    String decision =
        movers
            .onAnyNode(
                (int) cluster.rng().nextLong(),
                node -> movers.call(node, Movers.TIMEOUT, it -> it.decide(request)))
            .getDecision();
    if (decision.isEmpty()) {
      throw new RefusedException(
          Kind.IN_PROGRESS,
          "a promotion or a cancellation of the same demotion is in progress elsewhere. Retry.");
    }
    return decision;
  }
}
