package io.ashlar.store.map;

import io.ashlar.model.Address;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Reads index pages into the cache, sharing one read among concurrent requests. Invariant: a page
 * is installed only if its parent still references the location that was read. Loop thread only.
 */
final class PageLoader {
  private final NodeStore store;
  private final ResidentPages resident;

  private final Map<LoadKey, List<PinRequest>> loading = new LinkedHashMap<>();
  private boolean stopped;

  PageLoader(NodeStore store, ResidentPages resident) {
    this.store = store;
    this.resident = resident;
  }

  boolean isStopped() {
    return stopped;
  }

  /** Ignores all further reads, and returns the requests that were waiting for one. */
  List<PinRequest> stop() {
    stopped = true;
    List<PinRequest> waiters = loading.values().stream().flatMap(List::stream).toList();
    loading.clear();
    return waiters;
  }

  void load(LoadKey key, long word, PinRequest waiter) {
    List<PinRequest> waiters = loading.get(key);
    if (waiters == null) {
      waiters = new ArrayList<>();
      loading.put(key, waiters);
      store.readNode(word, bytes -> arrived(key, word, bytes));
    }
    waiters.add(waiter);
  }

  private void arrived(LoadKey key, long word, ByteBuffer bytes) {
    List<PinRequest> waiters = loading.remove(key);
    if (stopped || waiters == null) {
      return;
    }
    if (!isStillThere(key, word)) {
      // The page was rewritten, trimmed or created during the read, so the waiters retry.
      waiters.forEach(PinRequest::loaded);
      return;
    }
    Node node =
        key.leaf()
            ? resident.newLeaf(key.map(), key.number())
            : resident.newMid(key.map(), midExtent(key.number()));
    take(key, word, node, bytes);
    node.pins++;
    resident.shrink();
    waiters.forEach(PinRequest::loaded);
    node.pins--;
  }

  private static long midExtent(long number) {
    return number << Mid.LEAVES_SHIFT;
  }

  private static boolean isStillThere(LoadKey key, long word) {
    if (!key.leaf()) {
      long extent = midExtent(key.number());
      return key.map().mid(extent) == null && key.map().midWord(extent) == word;
    }
    Mid mid = key.map().mid(key.number());
    return mid != null
        && mid.leaf(VolumeMap.indexInMid(key.number())) == null
        && mid.word(VolumeMap.indexInMid(key.number())) == word;
  }

  /** Marks the blocks of a corrupt page as lost; they can be overwritten or repaired. */
  private void lost(LoadKey key, long word, Node node) {
    if (node instanceof Leaf leaf) {
      key.map().lost(leaf, word);
    } else {
      key.map().lost((Mid) node, word);
    }
    long name = Address.of(key.map().snapshot(), key.number());
    store.nodeLost(new LostNode(key.map().replica(), key.leaf(), name, NodeWord.place(word)));
  }

  private static boolean decode(ByteBuffer bytes, Node node) {
    return node instanceof Leaf leaf
        ? NodeCodec.decode(bytes, leaf)
        : NodeCodec.decode(bytes, (Mid) node);
  }

  /** Returns the leaf, creating it or reading it with blocking I/O if needed. */
  Leaf leafNow(VolumeMap map, long extent) {
    Mid mid = map.mid(extent) != null ? map.mid(extent) : midNow(map, extent);
    Leaf leaf = mid.leaf(VolumeMap.indexInMid(extent));
    if (leaf != null) {
      return leaf;
    }
    long word = mid.word(VolumeMap.indexInMid(extent));
    leaf = resident.newLeaf(map, extent);
    if (NodeWord.isNode(word)) {
      readNow(new LoadKey(map, true, extent), word, leaf);
    } else if (word == NodeWord.LOST) {
      map.lost(leaf, word);
    } else {
      leaf.fill(word == NodeWord.TOMBSTONES ? mid.version(leaf.index) : 0);
    }
    resident.keeping(leaf);
    return leaf;
  }

  Mid midNow(VolumeMap map, long extent) {
    Mid mid = map.mid(extent);
    if (mid != null) {
      return mid;
    }
    long word = map.midWord(extent);
    mid = resident.newMid(map, extent);
    if (NodeWord.isNode(word)) {
      readNow(new LoadKey(map, false, extent >>> Mid.LEAVES_SHIFT), word, mid);
    } else {
      boolean tombstones = word == NodeWord.TOMBSTONES;
      mid.fill(tombstones ? map.midVersion(extent) : 0, word);
    }
    resident.keeping(mid);
    return mid;
  }

  private void take(LoadKey key, long word, Node node, ByteBuffer bytes) {
    if (bytes != null && node instanceof Leaf leaf && NodeCodec.tellsOfSeals(bytes)) {
      resident.widen(leaf);
    }
    if (bytes == null || !decode(bytes, node)) {
      lost(key, word, node);
    }
  }

  /** Prefetches with blocking I/O, during recovery. */
  void loadNow(Set<LoadKey> midsWanted, Set<LoadKey> leavesWanted) {
    Map<LoadKey, Long> above = new LinkedHashMap<>();
    for (LoadKey key : midsWanted) {
      long extent = midExtent(key.number());
      long word = key.map().midWord(extent);
      if (key.map().mid(extent) == null && NodeWord.isNode(word)) {
        above.put(key, word);
      }
    }
    readNow(above);
    Map<LoadKey, Long> here = new LinkedHashMap<>();
    for (LoadKey key : leavesWanted) {
      long word = key.map().leafWord(key.number());
      if (key.map().mid(key.number()) != null
          && key.map().leaf(key.number()) == null
          && NodeWord.isNode(word)) {
        here.put(key, word);
      }
    }
    readNow(here);
  }

  private void readNow(LoadKey key, long word, Node node) {
    store.readNodesNow(new long[] {word}, (index, bytes) -> take(key, word, node, bytes));
  }

  private void readNow(Map<LoadKey, Long> wanted) {
    LoadKey[] keys = wanted.keySet().toArray(LoadKey[]::new);
    long[] words = wanted.values().stream().mapToLong(Long::longValue).toArray();
    store.readNodesNow(
        words,
        (index, bytes) -> {
          LoadKey key = keys[index];
          Node node =
              key.leaf()
                  ? resident.newLeaf(key.map(), key.number())
                  : resident.newMid(key.map(), midExtent(key.number()));
          take(key, words[index], node, bytes);
        });
    resident.shrink();
  }
}
