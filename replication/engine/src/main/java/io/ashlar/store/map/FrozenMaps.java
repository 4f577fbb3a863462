package io.ashlar.store.map;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A copy-on-write image of all block maps at the start of a checkpoint. Invariant: leaves are
 * written before the interior pages that reference them. Loop thread only.
 */
public final class FrozenMaps {
  /** The checkpoint's own live counts. */
  public interface LiveTable {
    void nodeLive(long word, int sign);
  }

  /** A map's roots and counters at the start of the checkpoint. */
  public record FrozenMap(
      int replica,
      int snapshot,
      long mappedBlocks,
      long highestVersion,
      long letGo,
      long storedUnits,
      boolean sealed,
      SortedMap<Integer, Shard> shards) {}

  private final LiveTable live;
  private final TreeMap<Long, FrozenMap> maps = new TreeMap<>();
  private final ArrayDeque<Node> leaves = new ArrayDeque<>();
  private final ArrayDeque<Node> mids = new ArrayDeque<>();
  private int outstanding;
  private long imageBytes;

  FrozenMaps(Iterable<VolumeMap> all, LiveTable live) {
    this.live = live;
    for (VolumeMap map : all) {
      TreeMap<Integer, Shard> shards = new TreeMap<>();
      map.shards().forEach(shard -> shards.put(shard.number(), shard.copy()));
      maps.put(
          map.id(),
          new FrozenMap(
              map.replica(),
              map.snapshot(),
              map.mergedBlocks(),
              map.highestVersion(),
              map.letGo(),
              map.mergedUnits(),
              map.sealed(),
              shards));
    }
  }

  public FrozenMap of(VolumeMap map) {
    return maps.get(map.id());
  }

  void add(Node node) {
    (node.isLeaf() ? leaves : mids).add(node);
  }

  /** Saves the page's content before it changes. */
  void saveImage(Node node) {
    if (node instanceof Leaf leaf) {
      NodeBuffer bytes =
          new NodeBuffer(NodeWrite.littleEndian(new byte[PageCodec.LEAF_BYTES_MAX]), 1);
      int length = NodeWrite.encoded(leaf, bytes.bytes(), 0);
      leaf.frozen = new byte[length];
      bytes.bytes().get(0, leaf.frozen);
      leaf.frozenMapped = leaf.mappedBlocks();
    } else {
      node.frozen = new byte[InteriorPage.SLOT_BYTES];
      node.memory.get(node.base, node.frozen);
    }
    imageBytes += node.frozen.length;
  }

  long imageBytes() {
    return imageBytes;
  }

  /** Encodes the next pages. Returns none when finished, or while waiting for leaf writes. */
  public List<NodeWrite> take(NodeBuffer into) {
    List<NodeWrite> writes = new ArrayList<>();
    takeFrom(leaves, PageCodec.LEAF_BYTES_MAX, into, writes);
    if (leaves.isEmpty() && writes.isEmpty() && outstanding == 0) {
      takeFrom(mids, PageCodec.MID_BYTES_MAX, into, writes);
    }
    outstanding += writes.size();
    return writes;
  }

  private void takeFrom(
      ArrayDeque<Node> nodes, int bytesMax, NodeBuffer into, List<NodeWrite> writes) {
    while (!nodes.isEmpty() && into.hasRoom(bytesMax)) {
      Node node = nodes.poll();
      writes.add(NodeWrite.ofCheckpoint(node, into));
      node.inCheckpoint = false;
      imageBytes -= node.frozen == null ? 0 : node.frozen.length;
      node.frozen = null;
      node.writing = true;
    }
  }

  /** Whether all pages are written. */
  public boolean done() {
    return leaves.isEmpty() && mids.isEmpty() && outstanding == 0;
  }

  /** Stores a written page's reference in the checkpoint's image of its parent. */
  void written(NodeWrite write, long word) {
    outstanding--;
    long former;
    if (write.node() instanceof Leaf leaf) {
      former = patch(leaf, word);
    } else {
      InteriorPage mid = (InteriorPage) write.node();
      Shard shard = of(mid.map).shards().get(mid.shard.number());
      former = shard.word(mid.index);
      shard.setWord(mid.index, word);
    }
    if (NodeWord.isNode(former)) {
      live.nodeLive(former, -1);
    }
    if (NodeWord.isNode(word)) {
      live.nodeLive(word, 1);
    }
  }

  /** A parent without a saved image is updated in the cache instead. */
  private static long patch(Leaf leaf, long word) {
    byte[] image = leaf.mid.frozen;
    if (image == null) {
      return leaf.word();
    }
    int at = leaf.index * InteriorPage.ENTRY_BYTES + Long.BYTES;
    long former = NodeWrite.littleEndian(image).getLong(at);
    NodeWrite.littleEndian(image).putLong(at, word);
    return former;
  }
}
