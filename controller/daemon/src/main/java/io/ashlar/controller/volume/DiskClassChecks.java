package io.ashlar.controller.volume;

import io.ashlar.controller.cluster.Cluster;
import io.ashlar.controller.cluster.request.Checks;
import io.ashlar.controller.state.PoolState;
import io.ashlar.controller.state.VolumeSpec;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Refuses a disk class or read policy that the cluster cannot provide. */
final class DiskClassChecks {
  private DiskClassChecks() {}

  /**
   * A class with too few nodes or too little space is accepted: the replicas wait where they are.
   */
  static void requireChange(Cluster cluster, VolumeSpec before, VolumeSpec next) {
    if (!next.diskClass().equals(before.diskClass())) {
      requireOffered(cluster, next);
    }
  }

  private static void requireOffered(Cluster cluster, VolumeSpec spec) {
    SortedSet<String> offered = offered(cluster);
    if (!offered.contains(spec.diskClass())) {
      throw Checks.invalid(
          "no node has a disk of class '%s'; there are: %s. Add one with 'ashlar disk add --class"
              + " %s'",
          spec.diskClass(),
          offered.isEmpty() ? "none" : String.join(", ", offered),
          spec.diskClass());
    }
  }

  static SortedSet<String> offered(Cluster cluster) {
    return cluster.nodes().all().stream()
        .flatMap(node -> node.record().pools().stream())
        .map(PoolState::name)
        .collect(Collectors.toCollection(TreeSet::new));
  }
}
