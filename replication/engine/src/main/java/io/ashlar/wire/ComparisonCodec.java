package io.ashlar.wire;

import static io.ashlar.wire.FrameHeader.require;

import io.ashlar.model.ChangedExtents;
import java.util.SortedMap;
import java.util.TreeMap;

/** The bodies of {@link Comparison} messages. Pure. */
final class ComparisonCodec {
  private static final int DIGEST_BYTES = 16;

  private ComparisonCodec() {}

  static Command write(Comparison message, BodyWriter to) {
    return switch (message) {
      case Comparison.Compare m -> {
        to.i64(m.fromExtent()).i32(m.extents()).snapshots(m.snapshots());
        yield Command.COMPARE;
      }
      case Comparison.Compared m -> {
        to.i64(m.end()).i32(m.digests().size());
        m.digests().forEach((group, digest) -> to.i64(group).i64(digest));
        yield Command.COMPARED;
      }
    };
  }

  static Comparison.Compare compare(long request, int epoch, BodyReader in) throws FrameException {
    return new Comparison.Compare(
        request, epoch, SweepCodec.extent(in), window(in), in.snapshots());
  }

  private static int window(BodyReader in) throws FrameException {
    int extents = in.i32();
    require(
        extents > 0
            && extents <= Comparison.Compare.EXTENTS_MAX
            && extents % Comparison.Compared.GROUP_EXTENTS == 0,
        "a window of %s extents",
        extents);
    return extents;
  }

  static Comparison.Compared compared(long request, BodyReader in) throws FrameException {
    long end = SweepCodec.between(in, 1, ChangedExtents.END);
    SortedMap<Long, Long> digests = new TreeMap<>();
    for (int left = in.count(DIGEST_BYTES); left > 0; left--) {
      digests.put(
          SweepCodec.between(in, digests.isEmpty() ? 0 : digests.lastKey() + 1, end - 1), in.i64());
    }
    return new Comparison.Compared(request, end, digests);
  }
}
