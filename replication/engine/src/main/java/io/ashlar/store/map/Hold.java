package io.ashlar.store.map;

import static io.ashlar.model.Invariants.check;

import java.util.ArrayList;
import java.util.List;

/** Pins index pages in the cache until released. Loop thread only. */
public final class Hold {
  private final List<Node> nodes = new ArrayList<>(4);

  /** Transfers the pins of several holds to a new one. */
  public static Hold of(List<Hold> holds) {
    Hold all = new Hold();
    for (Hold hold : holds) {
      all.nodes.addAll(hold.nodes);
      hold.nodes.clear();
    }
    return all;
  }

  void add(Node node) {
    node.pins++;
    nodes.add(node);
  }

  public void release() {
    for (Node node : nodes) {
      check(node.pins > 0, "Index page unpinned twice");
      node.pins--;
    }
    nodes.clear();
  }
}
