package io.ashlar.cli.view;

import io.ashlar.cli.client.generated.Copy;
import io.ashlar.cli.client.generated.CopyState;
import io.ashlar.cli.client.generated.Volume;

/**
 * How many of a volume's replicas are usable.
 *
 * @param desired all replicas: one more than the parameter {@code replicas}
 * @param inSync those that are in sync and reachable
 */
public record ReplicaCounts(long desired, long inSync) {
  public static ReplicaCounts of(Volume volume) {
    return new ReplicaCounts(
        volume.replicas() + 1,
        volume.copies().stream()
            .filter(it -> it.state().is(CopyState.IN_SYNC) && isReachable(it))
            .map(Copy::node)
            .distinct() // a node has two during a change of disk class
            .count());
  }

  static boolean isReachable(Copy replica) {
    return replica.reachable().orElse(true);
  }

  String ratio() {
    return inSync + "/" + desired;
  }
}
