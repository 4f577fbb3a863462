package io.ashlar.backup.history;

import io.ashlar.backup.Lineage;
import java.util.List;
import java.util.function.Predicate;

/** One volume of a claim, as far as it decides which volume continues the claim. Pure. */
public interface VolumeLine {
  String volume();

  Lineage lineage();

  /** The number of its newest point. */
  int tip();

  /** The time of that point. */
  long tipMillis();

  /** Whether it ends with a final backup, which invites another cluster to continue. */
  boolean isHandedOver();

  /** Whether this one's lineage accounts for all that the other holds. */
  default boolean covers(VolumeLine other) {
    return lineage().supersededUpTo(other.volume()) >= other.tip();
  }

  /**
   * Those whose data no other replaces. Several are a fork.
   *
   * @param own whether a volume is in the cluster that asks
   */
  static <V extends VolumeLine> List<V> heads(List<V> all, Predicate<V> own) {
    List<V> heads =
        all.stream()
            .filter(it -> all.stream().noneMatch(other -> replaces(other, it, own.test(other))))
            .toList();
    return heads.isEmpty() ? all : heads;
  }

  /**
   * A restore in another cluster may be a rehearsal, so it replaces its source only in the view of
   * that cluster, or after a switchover.
   */
  private static boolean replaces(VolumeLine later, VolumeLine earlier, boolean laterIsOwn) {
    Lineage one = later.lineage();
    Lineage other = earlier.lineage();
    boolean sameCluster =
        one.cluster().equals(other.cluster())
            || (other.cluster().isEmpty()
                && one.supersededUpTo(earlier.volume()) == Lineage.EVERYTHING);
    if (one.sequence() == 0 && other.sequence() == 0) {
      // Backups up to 0.3.0 have only their times.
      return (sameCluster || other.cluster().isEmpty()) && later.tipMillis() > earlier.tipMillis();
    }
    return later.covers(earlier)
        && ((sameCluster || earlier.isHandedOver())
            ? one.sequence() > other.sequence()
            : laterIsOwn);
  }
}
