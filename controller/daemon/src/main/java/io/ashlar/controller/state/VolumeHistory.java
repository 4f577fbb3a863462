package io.ashlar.controller.state;

import io.ashlar.backup.Lineage;
import io.ashlar.backup.history.Reversion;
import io.ashlar.model.StoredAs;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What a volume's snapshots alone do not say about its past.
 *
 * @param lineage empty if it has replaced no other volume
 * @param reversions its last rollbacks, oldest first
 */
public record VolumeHistory(
    @StoredAs("lineage") Optional<Lineage> lineage,
    @StoredAs("reversions") List<Reversion> reversions,
    @StoredAs("formerClaim") Optional<FormerClaim> formerClaim) {
  public static final VolumeHistory NONE =
      new VolumeHistory(Optional.empty(), List.of(), Optional.empty());
  private static final int REVERSIONS_MAX = 32;

  /**
   * The claim that the snapshots up to {@code lastSnapshot} were taken of, as before a migration.
   */
  public record FormerClaim(
      @StoredAs("claim") String claim, @StoredAs("lastSnapshot") int lastSnapshot) {}

  public VolumeHistory {
    reversions = List.copyOf(reversions);
  }

  public static VolumeHistory of(VolumeRecord volume) {
    return volume.history().orElse(NONE);
  }

  /** The index term of the volumes and backups of {@code NAMESPACE/NAME}. */
  public static String claimTerm(String claim) {
    return "claim/" + claim;
  }

  /** The index term of the backups of the volumes with this name, in any cluster. */
  public static String nameTerm(String name) {
    return "name/" + name;
  }

  /** The index term of the backups of a volume's promoted standbys. */
  public static String successorTerm(String volume) {
    return "successor/" + volume;
  }

  /** The index term of the backups of all volumes that began with a volume's data. */
  public static String descendantTerm(String volume) {
    return "descendant/" + volume;
  }

  public static Set<String> claimTerms(VolumeRecord volume) {
    return Stream.concat(
            volume.spec().claim().map(ClaimState::qualifiedName).stream(),
            of(volume).formerClaim.map(FormerClaim::claim).stream())
        .map(VolumeHistory::claimTerm)
        .collect(Collectors.toSet());
  }

  public static VolumeRecord withLineage(VolumeRecord volume, Lineage next) {
    return volume.withHistory(
        new VolumeHistory(Optional.of(next), of(volume).reversions, of(volume).formerClaim));
  }

  /** Before the volume is recorded under another claim. */
  public static VolumeRecord leavingClaim(VolumeRecord volume) {
    return volume.withHistory(
        new VolumeHistory(
            of(volume).lineage,
            of(volume).reversions,
            volume
                .spec()
                .claim()
                .map(it -> new FormerClaim(it.qualifiedName(), volume.snapshots().lastNumber()))));
  }

  /** Without the volume's pending rollback, which is cancelled or replaced. */
  public static VolumeHistory withoutPending(VolumeRecord volume) {
    VolumeHistory history = of(volume);
    List<Reversion> all = history.reversions;
    int rollback = volume.membership().rollback();
    // A resync cannot be cancelled, although its rollback waits for the next download.
    boolean cancellable = rollback != 0 && RestoreChanges.unfinished(volume).isEmpty();
    return cancellable && !all.isEmpty() && all.getLast().snapshot() == rollback
        ? new VolumeHistory(history.lineage, all.subList(0, all.size() - 1), history.formerClaim)
        : history;
  }

  public VolumeHistory with(Reversion next) {
    return new VolumeHistory(
        lineage,
        Stream.concat(reversions.stream(), Stream.of(next))
            .skip(Math.max(0, reversions.size() + 1 - REVERSIONS_MAX))
            .toList(),
        formerClaim);
  }

  public static List<String> formerNames(VolumeRecord volume) {
    return of(volume).lineage.map(Lineage::formerNames).orElse(List.of());
  }

  /** The names by which a rule selects the volume, so that the rule follows its claim. */
  public static Stream<String> names(VolumeRecord volume) {
    return Stream.concat(formerNames(volume).stream(), Stream.of(volume.spec().name()));
  }

  /** Whether the volume has taken over the claim of the one with this id. */
  public static boolean succeeds(VolumeRecord volume, String id) {
    return of(volume).lineage.filter(it -> it.supersededUpTo(id) == Lineage.EVERYTHING).isPresent();
  }
}
