package io.ashlar.controller.placement.space;

import io.ashlar.controller.state.SourceLink;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.model.Member;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/**
 * The pool space that one complete replica of a volume takes.
 *
 * @param bytes an upper bound, by which copies are admitted
 * @param atLeastBytes a lower bound
 * @param reported false if no in-sync replica has been reported, so that {@code bytes} may be far
 *     too high
 */
public record Footprint(long bytes, long atLeastBytes, boolean reported) {
  static final Footprint EMPTY = new Footprint(0, 0, true);

  /** From the volume's own replicas; a clone that is being filled will grow beyond this. */
  static Footprint of(VolumeRecord volume, ReplicaSizes sizes, ToLongFunction<Member> poolUsed) {
    return of(volume, sizes, poolUsed, _ -> true);
  }

  static Footprint of(
      VolumeRecord volume,
      ReplicaSizes sizes,
      ToLongFunction<Member> poolUsed,
      Predicate<Member> among) {
    long bytes = -1;
    long atLeast = 0;
    long fullestPool = 0;
    for (Member member : volume.membership().members()) {
      if (member.inSync() && among.test(member)) {
        fullestPool = Math.max(fullestPool, poolUsed.applyAsLong(member));
        Optional<ReplicaSizes.Size> size = sizes.of(member, volume.id());
        if (size.isPresent()) {
          bytes = Math.max(bytes, size.get().atMostBytes());
          atLeast = Math.max(atLeast, size.get().atLeastBytes());
        }
      }
    }
    if (bytes >= 0) {
      return new Footprint(bytes, atLeast, true);
    }
    if (volume.membership().generation() == 0
        && (volume.source().isEmpty()
            || SourceLink.of(volume).filter(SourceLink.NEW::equals).isPresent())) {
      return EMPTY; // never attached
    }
    long versions = 1L + volume.membership().snapshots().size();
    return new Footprint(Math.min(volume.spec().sizeBytes() * versions, fullestPool), 0, false);
  }

  /**
   * What a clone copies of this volume.
   *
   * @param direct the clone is of the current content, not of an older snapshot
   */
  Footprint cloned(VolumeRecord source, boolean direct, ReplicaSizes sizes) {
    long content =
        source.membership().members().stream()
            .filter(member -> direct && member.inSync())
            .flatMap(member -> sizes.of(member, source.id()).stream())
            .mapToLong(ReplicaSizes.Size::storedBytes)
            .max()
            .orElse(bytes);
    return new Footprint(Math.min(content, source.spec().sizeBytes()), 0, reported);
  }

  Footprint plus(Footprint other) {
    return new Footprint(bytes + other.bytes, atLeastBytes, reported && other.reported);
  }

  Footprint orLarger(Footprint other) {
    return other.bytes > bytes ? new Footprint(other.bytes, atLeastBytes, other.reported) : this;
  }
}
