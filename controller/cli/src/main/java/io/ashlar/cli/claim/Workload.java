package io.ashlar.cli.claim;

import java.util.Locale;

/**
 * A scalable workload that uses a claim, with what is needed to start it again.
 *
 * @param kind Deployment, StatefulSet or ReplicaSet
 * @param stoppedReplicas the highest number of replicas at which no pod uses the claim
 * @param deletesClaims whether it is a StatefulSet that deletes claims when it is scaled down
 */
public record Workload(
    String kind, String name, int replicas, int stoppedReplicas, boolean deletesClaims) {
  static String collection(ClaimId claim, String kind) {
    return "/apis/apps/v1/namespaces/%s/%ss"
        .formatted(claim.namespace(), kind.toLowerCase(Locale.ROOT));
  }

  /** As for kubectl. */
  public String reference() {
    return kind.toLowerCase(Locale.ROOT) + "/" + name;
  }
}
