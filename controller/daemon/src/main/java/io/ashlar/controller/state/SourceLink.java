package io.ashlar.controller.state;

import io.ashlar.model.Member;
import io.ashlar.model.StoredAs;
import io.ashlar.model.VolumeId;
import io.ashlar.model.VolumeParameter;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The replicas of a linked clone that do not share its source's blocks; all others do.
 *
 * @param copying admitted to become full copies, which claims their space
 * @param full reported by their nodes as needing no source
 */
public record SourceLink(
    @StoredAs("copying") List<Long> copying, @StoredAs("full") List<Long> full) {
  /** The most links that a read of a linked clone follows. */
  public static final int DEPTH_MAX = 4;

  public static final SourceLink NEW = new SourceLink(List.of(), List.of());

  public SourceLink {
    copying = List.copyOf(copying);
    full = List.copyOf(full);
  }

  public static Optional<SourceLink> of(VolumeRecord volume) {
    return volume.source().flatMap(ContentSource::link);
  }

  public static boolean isLinked(VolumeRecord volume) {
    return of(volume).isPresent();
  }

  public static boolean isWantedBy(VolumeSpec spec) {
    return VolumeParameter.CLONE_MODE.in(spec.settings()).equals("linked");
  }

  /** Whether further replicas should be linked too. */
  public static boolean isKept(VolumeRecord volume) {
    return isLinked(volume) && isWantedBy(volume.spec());
  }

  /** A full clone takes no snapshot until it has copied its source. */
  public static boolean blocksSnapshots(VolumeRecord volume) {
    return volume.needsSource() && !isLinked(volume);
  }

  public static boolean shares(VolumeRecord volume, Member member) {
    return of(volume)
        .filter(it -> !it.copying.contains(member.replica()) && !it.full.contains(member.replica()))
        .isPresent();
  }

  /** Whether the replica may read the source's replica beside it, in either clone mode. */
  public static boolean readsSource(VolumeRecord volume, Member member) {
    return volume.needsSource()
        && of(volume).filter(it -> it.full.contains(member.replica())).isEmpty();
  }

  public static boolean copiesSource(VolumeRecord volume, Member member) {
    return readsSource(volume, member) && !shares(volume, member);
  }

  /** Whether a new replica of the clone can be linked to this replica of its source. */
  public static boolean canUse(VolumeRecord clone, VolumeRecord source, Member ofSource) {
    return isKept(clone)
        && hasSnapshot(clone, source)
        && ofSource.inSync()
        && !ofSource.leaving()
        && ofSource.pool().equals(clone.spec().diskClass());
  }

  public static boolean hasSnapshot(VolumeRecord clone, VolumeRecord source) {
    return source
        .membership()
        .snapshots()
        .contains(clone.source().orElseThrow().forCopies().snapshot());
  }

  /** The volumes that a clone's reads pass through, nearest first. */
  public static List<VolumeRecord> sources(
      VolumeRecord clone, Function<VolumeId, Optional<VolumeRecord>> records) {
    return Stream.iterate(
            Optional.of(clone),
            Optional::isPresent,
            it ->
                it.flatMap(VolumeRecord::source)
                    .filter(ContentSource::needed)
                    .map(ContentSource::volume)
                    .flatMap(records))
        .skip(1)
        .limit(DEPTH_MAX + 1L)
        .flatMap(Optional::stream)
        .toList();
  }

  public static VolumeRecord withCopying(VolumeRecord clone, Member member) {
    return shares(clone, member)
        ? with(
            clone,
            it -> it.equals(member) || copiesSource(clone, it),
            it -> !readsSource(clone, it))
        : clone;
  }

  public static VolumeRecord withFull(VolumeRecord clone, List<Member> members) {
    return with(
        clone,
        it -> !members.contains(it) && copiesSource(clone, it),
        it -> members.contains(it) || !readsSource(clone, it));
  }

  /** Also forgets the replicas that have left. */
  private static VolumeRecord with(
      VolumeRecord clone, Predicate<Member> copying, Predicate<Member> full) {
    SourceLink link =
        new SourceLink(
            clone.replicas().stream().filter(copying).map(Member::replica).toList(),
            clone.replicas().stream().filter(full).map(Member::replica).toList());
    return clone.withSource(clone.source().orElseThrow().withLink(link));
  }
}
