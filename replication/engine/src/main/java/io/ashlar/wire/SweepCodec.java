package io.ashlar.wire;

import static io.ashlar.model.Blocks.EXTENT_BLOCKS;
import static io.ashlar.wire.FrameHeader.require;

import io.ashlar.model.Address;
import io.ashlar.model.BlockPositions;
import io.ashlar.model.Blocks;
import io.ashlar.model.ChangedExtents;
import io.ashlar.model.ExtentLayers;
import io.ashlar.model.ResyncMarks;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** The bodies of {@link Sweep} messages; see docs/internals/protocol.md. */
final class SweepCodec {
  private static final int RANGE_BYTES = 25;
  private static final int LAYER_BYTES_MIN = 12;

  /** Several times the snapshots of a volume, since deleted ones remain until they are merged. */
  private static final int LAYERS_MAX = 4096;

  private SweepCodec() {}

  static Command write(Sweep message, BodyWriter to) {
    return switch (message) {
      case Sweep.Begin m -> {
        to.i64(m.attempt())
            .i64(m.lastInSync())
            .i64(m.token())
            .i64(m.sizeBytes())
            .snapshots(m.snapshots());
        yield Command.SWEEP_BEGIN;
      }
      case Sweep.Advance m -> {
        to.i64(m.attempt()).i64(m.liveFrom()).i32(m.extents());
        to.i64(m.confirmed().end()).i64(m.confirmed().version()).sources(m.sources());
        to.i64(m.nearMask());
        yield Command.SWEEP_ADVANCE;
      }
      case Sweep.Advanced m -> {
        to.i64(m.cursor()).i64(m.receivedBytes()).i64(m.doneBytes()).i64(m.leftBytes());
        yield Command.SWEEP_ADVANCED;
      }
      case Sweep.ListChanges m -> {
        to.i64(m.aboveVersion()).i64(m.fromExtent());
        yield Command.LIST_CHANGES;
      }
      case Sweep.Changes m -> {
        to.i64(m.highest()).i64(m.page().end()).i32(m.page().ranges().size());
        m.page()
            .ranges()
            .forEach(it -> to.i64(it.first()).i64(it.end()).i64(it.version()).bool(it.hasData()));
        to.i64(m.sizes().allBlocks()).i64(m.sizes().bytesPerBlock());
        to.i64(m.sizes().blocksInPage()).i64(m.sizes().blocksBeyond());
        yield Command.CHANGES;
      }
      case Sweep.Describe m -> {
        to.i64(m.appliedBelow()).i64(m.sinceVersion()).i64(m.extent());
        yield Command.DESCRIBE;
      }
      case Sweep.Described m -> {
        to.i64(m.highest())
            .i32(m.settledSnapshot())
            .i64(m.layers().version())
            .i32(m.layers().layers().size());
        m.layers().layers().forEach(layer -> writeLayer(layer, to));
        yield Command.DESCRIBED;
      }
      case Sweep.Locate m -> {
        to.i64(m.extent()).i64(m.mask());
        yield Command.LOCATE;
      }
      case Sweep.Located m -> {
        to.i32(m.cachedExtents()).i32(m.positions().requestPages()).i64(m.positions().mask());
        Arrays.stream(m.positions().pages())
            .filter(it -> it != BlockPositions.NONE)
            .forEach(to::i64);
        yield Command.LOCATED;
      }
    };
  }

  private static void writeLayer(ExtentLayers.Layer layer, BodyWriter to) {
    to.i32(layer.snapshot()).i64(layer.dataMask());
    for (long left = layer.dataMask(); left != 0; left &= left - 1) {
      int index = Long.numberOfTrailingZeros(left);
      to.i64(layer.versions()[index]).i32(layer.crcs()[index]);
    }
  }

  static Sweep read(FrameHeader header, BodyReader in) throws FrameException {
    long request = header.request();
    int epoch = header.epoch();
    return switch (header.command()) {
      case SWEEP_BEGIN ->
          new Sweep.Begin(
              request,
              epoch,
              in.i64(),
              in.i64(),
              in.i64(),
              between(in, 0, Blocks.VOLUME_BYTES_MAX),
              in.snapshots());
      case SWEEP_ADVANCE ->
          new Sweep.Advance(
              request,
              epoch,
              in.i64(),
              in.i64(),
              in.i32(),
              new ResyncMarks.Mark(between(in, 0, ChangedExtents.END), in.i64()),
              in.sources(),
              in.i64());
      case SWEEP_ADVANCED ->
          new Sweep.Advanced(
              request, between(in, 0, ChangedExtents.END), in.i64(), in.i64(), in.i64());
      case LIST_CHANGES ->
          new Sweep.ListChanges(request, epoch, between(in, 0, Long.MAX_VALUE), extent(in));
      case CHANGES ->
          new Sweep.Changes(
              request, in.i64(), page(in), new Sweep.Sizes(in.i64(), in.i64(), in.i64(), in.i64()));
      case DESCRIBE -> new Sweep.Describe(request, epoch, in.i64(), in.i64(), extent(in));
      case DESCRIBED ->
          new Sweep.Described(request, in.i64(), in.i32(), new ExtentLayers(in.i64(), layers(in)));
      case LOCATE -> new Sweep.Locate(request, epoch, extentAddress(in), in.i64());
      case LOCATED -> new Sweep.Located(request, natural(in), positions(in));
      default -> throw new FrameException(header.command() + " is not part of a sweep");
    };
  }

  static long extent(BodyReader in) throws FrameException {
    return between(in, 0, ChangedExtents.END - 1);
  }

  private static long extentAddress(BodyReader in) throws FrameException {
    return between(in, 0, Address.ofExtent(Address.TAG_MAX, ChangedExtents.END - 1));
  }

  static long between(BodyReader in, long min, long max) throws FrameException {
    long value = in.i64();
    require(value >= min && value <= max, "%s is out of range", value);
    return value;
  }

  private static int natural(BodyReader in) throws FrameException {
    int value = in.i32();
    require(value >= 0, "%s is out of range", value);
    return value;
  }

  private static BlockPositions positions(BodyReader in) throws FrameException {
    int requestPages = natural(in);
    long[] pages = new long[EXTENT_BLOCKS];
    for (long left = in.i64(); left != 0; left &= left - 1) {
      pages[Long.numberOfTrailingZeros(left)] = between(in, 1, Long.MAX_VALUE);
    }
    return new BlockPositions(pages, requestPages);
  }

  private static ChangedExtents page(BodyReader in) throws FrameException {
    long end = between(in, 1, ChangedExtents.END);
    List<ChangedExtents.Range> ranges = new ArrayList<>();
    for (int left = in.count(RANGE_BYTES); left > 0; left--) {
      long first = between(in, ranges.isEmpty() ? 0 : ranges.getLast().end(), end);
      ranges.add(
          new ChangedExtents.Range(
              first, between(in, first + 1, end), between(in, 1, Long.MAX_VALUE), in.bool()));
    }
    return new ChangedExtents(ranges, end);
  }

  private static List<ExtentLayers.Layer> layers(BodyReader in) throws FrameException {
    int count = in.count(LAYER_BYTES_MIN);
    require(count > 0 && count <= LAYERS_MAX, "%s layers", count);
    List<ExtentLayers.Layer> layers = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      int snapshot = in.i32();
      int newer = i < 2 ? Integer.MAX_VALUE : layers.getLast().snapshot();
      require(
          i == 0 ? snapshot == 0 : snapshot > 0 && snapshot < newer,
          "layer %s is out of order",
          snapshot);
      ExtentLayers.Layer layer =
          new ExtentLayers.Layer(
              snapshot, in.i64(), new long[EXTENT_BLOCKS], new int[EXTENT_BLOCKS]);
      for (long left = layer.dataMask(); left != 0; left &= left - 1) {
        int index = Long.numberOfTrailingZeros(left);
        layer.versions()[index] = between(in, 1, Long.MAX_VALUE);
        layer.crcs()[index] = in.i32();
      }
      layers.add(layer);
    }
    return layers;
  }
}
