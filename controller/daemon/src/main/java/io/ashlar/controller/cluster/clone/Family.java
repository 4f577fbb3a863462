package io.ashlar.controller.cluster.clone;

import io.ashlar.controller.cluster.Cluster;
import io.ashlar.controller.placement.space.Ledger;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.state.SourceLink;
import io.ashlar.controller.state.TrashEntry;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.state.VolumeSpec;
import io.ashlar.model.ByteSizes;
import io.ashlar.model.FailureMode;
import io.ashlar.model.Member;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * A source, live or deleted, with the clones that want to share its blocks.
 *
 * @param clones the direct ones
 */
public record Family(VolumeRecord source, List<VolumeRecord> clones) {
  /** From the cache. */
  public static Family of(Cluster cluster, VolumeRecord source) {
    return new Family(
        source,
        cluster
            .cloneSources()
            .linkedTo(source.id())
            .filter(it -> it.exists() && SourceLink.isKept(it))
            .toList());
  }

  /** How many clones share the blocks of this replica of the source. */
  public long readersOf(Member replica) {
    return clones.stream()
        .flatMap(Family::linkedReplicas)
        .filter(it -> it.node().equals(replica.node()))
        .count();
  }

  private static Stream<Member> linkedReplicas(VolumeRecord clone) {
    return clone.replicas().stream().filter(it -> !it.leaving() && SourceLink.shares(clone, it));
  }

  /**
   * The spec without the source's missing replicas, if it is deleted and its remaining replicas
   * suffice for its clones. The replica count of a deleted volume cannot be changed, so a rebuild
   * could block a drain permanently.
   */
  public Optional<VolumeSpec> withoutUnneededReplicas() {
    VolumeSpec spec = source.spec();
    if (source.copiesMissing() <= 0
        || !(source.snapshots().sourceDeleted() || TrashEntry.isUnheld(source))
        || clones.isEmpty()) {
      return Optional.empty();
    }
    Set<Integer> shared = new HashSet<>();
    int needed = spec.copies() - source.copiesMissing();
    for (VolumeRecord clone : clones) {
      shared.add(clone.source().orElseThrow().snapshot());
      needed = Math.max(needed, clone.spec().copies());
    }
    // A user's snapshot keeps the redundancy that the volume had.
    boolean onlyForClones =
        source.snapshots().all().stream()
            .allMatch(it -> it.hidden() && shared.contains(it.number()));
    if (!onlyForClones || needed >= spec.copies()) {
      return Optional.empty();
    }
    FailureMode mode =
        spec.failureMode().tolerance() < needed ? spec.failureMode() : FailureMode.SOFT;
    return Optional.of(spec.withCopies(needed - 1, mode));
  }

  /** How many of a clone's replicas would find no replica of the changed source to share. */
  private long strandedBy(VolumeSpec next, VolumeRecord clone) {
    long linked = Math.min(clone.spec().copies(), linkedReplicas(clone).count());
    if (clone.changesClass()) {
      return 0;
    }
    if (!next.diskClass().equals(source.spec().diskClass())
        && !next.diskClass().equals(clone.spec().diskClass())) {
      return linked;
    }
    return next.copies() < source.spec().copies() ? Math.max(0, linked - next.copies()) : 0;
  }

  /** Refuses a change of the source that would flatten clones, which cannot be undone. */
  public void requireSharing(VolumeSpec next, Supplier<Ledger> ledger) {
    List<VolumeRecord> affected = clones.stream().filter(it -> strandedBy(next, it) > 0).toList();
    if (!affected.isEmpty()) {
      throw new RefusedException(
          RefusedException.Kind.WRONG_STATE,
          "this change of volume '%s' would flatten replicas of %d linked clone%s, and copy up to"
              + " %s. First make the same change to the clones, set clone-mode=full on them, or"
              + " delete them, also from the trash",
          source.spec().name(),
          affected.size(),
          affected.size() == 1 ? "" : "s",
          ByteSizes.roundedUp(
              ledger.get().ofClone(source, false).bytes()
                  * affected.stream().mapToLong(it -> strandedBy(next, it)).sum()));
    }
  }

  /**
   * Refuses to give a clone replicas that its source lacks. Each would be a full copy, and they
   * could take the space that the source needs to follow.
   */
  public static void requireSites(
      VolumeRecord source, VolumeRecord clone, VolumeSpec next, Supplier<Ledger> ledger) {
    int unshared = next.copies() - Math.max(clone.spec().copies(), source.spec().copies());
    if (unshared > 0 && SourceLink.isWantedBy(next)) {
      throw new RefusedException(
          RefusedException.Kind.WRONG_STATE,
          "linked clone '%s' would have more replicas than its source, and copy up to %s. %s",
          clone.spec().name(),
          ByteSizes.roundedUp(ledger.get().shared(clone).bytes() * unshared),
          source.visible()
              ? "First set replicas=%d on the source, or set clone-mode=full too"
                  .formatted(next.replicas())
              : "Its source is deleted, so set clone-mode=full too");
    }
  }
}
