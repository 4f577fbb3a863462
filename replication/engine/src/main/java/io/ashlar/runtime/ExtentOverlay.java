package io.ashlar.runtime;

import static io.ashlar.model.Blocks.EXTENT_BLOCKS;

import io.ashlar.model.ExtentLayers;
import io.ashlar.model.ExtentLayers.Layer;
import io.ashlar.model.Snapshot;
import io.ashlar.model.Version;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * One extent of a clone over its source. Each inherited block is put into the newest view that
 * shows it, the volume or a snapshot, which is where a full copy would store it.
 */
final class ExtentOverlay {
  /** Newer than any snapshot, so it ends an inherited block's visibility. */
  private static final long HIDDEN = Long.MAX_VALUE;

  private final ExtentLayers own;
  private final Layer source;
  private final List<Layer> layers = new ArrayList<>();
  private final Map<Integer, Long> inherited = new TreeMap<>();
  private boolean merging;

  // By block, over the layers so far.
  private final long[] ownVersions = new long[EXTENT_BLOCKS];
  private final long[] oldestTombstones = new long[EXTENT_BLOCKS];
  private long shownMask;

  ExtentOverlay(ExtentLayers own, List<Snapshot> snapshots, Layer source) {
    this.own = own;
    this.source = source;
    Arrays.fill(ownVersions, HIDDEN);
    Arrays.fill(oldestTombstones, HIDDEN);
    addView(0, HIDDEN - 1, own.layers().getFirst());
    Deque<Layer> stored = new ArrayDeque<>(own.layers().subList(1, own.layers().size()));
    for (Snapshot snapshot : snapshots.reversed()) {
      while (!stored.isEmpty() && stored.peek().snapshot() > snapshot.number()) {
        merging = true;
        absorb(stored.peek());
        layers.add(stored.poll());
      }
      boolean hasLayer = !stored.isEmpty() && stored.peek().snapshot() == snapshot.number();
      addView(snapshot.number(), snapshot.version(), hasLayer ? stored.poll() : null);
    }
    layers.addAll(stored);
  }

  /** The index that a full copy would have. */
  ExtentLayers layers() {
    return new ExtentLayers(own.version(), layers);
  }

  /** The blocks that a full copy would add, as masks by snapshot number; 0 is the volume. */
  Map<Integer, Long> inherited() {
    return inherited;
  }

  /** Whether a snapshot reads through the map of a deleted one. */
  boolean isMerging() {
    return merging;
  }

  private void absorb(Layer layer) {
    shownMask &= ~layer.dataMask();
    for (int i = 0; i < EXTENT_BLOCKS; i++) {
      if ((layer.dataMask() >>> i & 1) != 0) {
        ownVersions[i] = layer.versions()[i];
      } else if (layer.versions()[i] != Version.NONE) {
        oldestTombstones[i] = Math.min(oldestTombstones[i], layer.versions()[i]);
      }
    }
  }

  private void addView(int number, long upTo, Layer storedOrNull) {
    if (storedOrNull != null) {
      absorb(storedOrNull);
    }
    long visible = 0;
    for (int i = 0; i < EXTENT_BLOCKS; i++) {
      visible |= ownVersions[i] > upTo && oldestTombstones[i] > upTo ? 1L << i : 0;
    }
    visible &= source.dataMask();
    long changed = visible ^ shownMask;
    shownMask = visible;
    if ((changed & visible) != 0) {
      inherited.put(number, changed & visible);
    }
    if (storedOrNull != null) {
      layers.add(withSource(storedOrNull, changed));
    } else if (changed != 0) {
      layers.add(
          withSource(
              new Layer(number, 0, new long[EXTENT_BLOCKS], new int[EXTENT_BLOCKS]), changed));
    }
  }

  private Layer withSource(Layer layer, long changed) {
    long[] versions = layer.versions().clone();
    int[] crcs = layer.crcs().clone();
    for (long left = changed; left != 0; left &= left - 1) {
      int i = Long.numberOfTrailingZeros(left);
      versions[i] = (shownMask >>> i & 1) != 0 ? source.versions()[i] : HIDDEN;
      crcs[i] = source.crcs()[i];
    }
    return new Layer(layer.snapshot(), layer.dataMask() | changed, versions, crcs);
  }
}
