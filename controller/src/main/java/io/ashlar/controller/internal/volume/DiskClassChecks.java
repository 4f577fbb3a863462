package io.ashlar.controller.internal.volume;

import io.ashlar.controller.internal.request.Checks;
import io.ashlar.controller.reconcile.Cluster;
import io.ashlar.controller.state.PoolState;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.state.VolumeSpec;
import io.ashlar.model.VolumeParameter;
import io.ashlar.model.internal.DiskClass;
import io.ashlar.model.internal.Feature;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Refuses a disk class or read policy that the cluster cannot provide. */
final class DiskClassChecks {
  private DiskClassChecks() {}

  /** Earlier releases would put the replicas on any disk. */
  static void requireLevel(Cluster cluster, VolumeSpec spec) {
    requireReadPolicy(cluster, spec);
    if (!spec.diskClass().equals(DiskClass.DEFAULT)
        && !cluster.volumes().allows(Feature.DISK_CLASSES)) {
      throw new RefusedException(
          RefusedException.Kind.WRONG_STATE,
          "disk classes need feature level %d: finish the upgrade ('ashlar cluster get' shows what"
              + " it waits for)",
          Feature.DISK_CLASSES.level());
    }
  }

  /**
   * A class with too few nodes or too little space is accepted: the replicas wait where they are.
   */
  static void requireChange(Cluster cluster, VolumeSpec before, VolumeSpec next) {
    requireReadPolicy(cluster, next);
    if (!next.diskClass().equals(before.diskClass())) {
      requireLevel(cluster, next);
      requireOffered(cluster, next);
    }
  }

  private static void requireReadPolicy(Cluster cluster, VolumeSpec spec) {
    if (spec.settings().containsKey(VolumeParameter.READ_POLICY.key())
        && !cluster.volumes().allows(Feature.READ_ROUTING)) {
      throw new RefusedException(
          RefusedException.Kind.WRONG_STATE,
          "read-policy needs feature level %d: finish the upgrade ('ashlar cluster get' shows what"
              + " it waits for)",
          Feature.READ_ROUTING.level());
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
