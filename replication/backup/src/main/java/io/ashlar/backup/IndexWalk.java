package io.ashlar.backup;

import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.IntPredicate;

/**
 * Finds the section indexes that a list of trees uses, one section after the other. There can be
 * one for every backup and GiB, so it holds a window of sections and reads the roots again for the
 * next window.
 */
final class IndexWalk<T> {
  /** About 8 MiB of heap. */
  static final int NAMES_MAX = 1 << 15;

  private static final int END = Integer.MAX_VALUE;

  private final List<T> trees;
  private final Function<T, Optional<RootIndex>> roots;
  private final int namesMax;

  /**
   * @param roots reads a tree's root; empty leaves the tree out
   * @param namesMax in a window, unless a single section has more
   */
  IndexWalk(List<T> trees, Function<T, Optional<RootIndex>> roots, int namesMax) {
    this.trees = trees;
    this.roots = roots;
    this.namesMax = namesMax;
  }

  /**
   * Visits the wanted sections that any tree has, in ascending order.
   *
   * @param visitor gets each index name with the positions of the trees that use it
   */
  void forEach(IntPredicate wanted, BiConsumer<Integer, Map<String, BitSet>> visitor) {
    int from = 0;
    while (from != END) {
      Window window = new Window();
      for (int tree = 0; tree < trees.size(); tree++) {
        Optional<RootIndex> root = roots.apply(trees.get(tree));
        if (root.isPresent()) {
          for (Map.Entry<Integer, String> entry : root.get().sections().tailMap(from).entrySet()) {
            if (entry.getKey() < window.end && wanted.test(entry.getKey())) {
              window.add(entry.getKey(), entry.getValue(), tree);
            }
          }
        }
      }
      window.sections.forEach(visitor);
      from = window.end;
    }
  }

  /** Gives up its last sections when it grows too large. */
  private final class Window {
    private final TreeMap<Integer, Map<String, BitSet>> sections = new TreeMap<>();
    private int end = END;
    private int names;

    void add(int section, String index, int tree) {
      BitSet users =
          sections
              .computeIfAbsent(section, _ -> new HashMap<>())
              .computeIfAbsent(index, _ -> new BitSet());
      names += users.isEmpty() ? 1 : 0;
      users.set(tree);
      while (names > namesMax && sections.size() > 1) {
        end = sections.lastKey();
        names -= sections.pollLastEntry().getValue().size();
      }
    }
  }
}
