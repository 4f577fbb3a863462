package io.ashlar.store.map;

/**
 * An intrusive doubly linked list of index pages. A page must not change its slot while listed.
 * Loop thread only.
 */
final class PageList {
  static final int BY_USE = 0;
  static final int DIRTY = 1;

  private final int kind;
  private Node oldest;
  private Node newest;
  private int size;
  private long bytes;

  PageList(int kind) {
    this.kind = kind;
  }

  int size() {
    return size;
  }

  /** Total size of the pages' slots. */
  long bytes() {
    return bytes;
  }

  Node oldest() {
    return oldest;
  }

  Node after(Node node) {
    return kind == BY_USE ? node.usedAfter : node.dirtiedAfter;
  }

  private Node before(Node node) {
    return kind == BY_USE ? node.usedBefore : node.dirtiedBefore;
  }

  /** Null stands for an end of the list. */
  private void link(Node older, Node newer) {
    if (older == null) {
      oldest = newer;
    } else {
      setAfter(older, newer);
    }
    if (newer == null) {
      newest = older;
    } else {
      setBefore(newer, older);
    }
  }

  private void setAfter(Node node, Node after) {
    if (kind == BY_USE) {
      node.usedAfter = after;
    } else {
      node.dirtiedAfter = after;
    }
  }

  private void setBefore(Node node, Node before) {
    if (kind == BY_USE) {
      node.usedBefore = before;
    } else {
      node.dirtiedBefore = before;
    }
  }

  void add(Node node) {
    link(newest, node);
    link(node, null);
    size++;
    bytes += node.slotBytes();
  }

  void remove(Node node) {
    link(before(node), after(node));
    setBefore(node, null);
    setAfter(node, null);
    size--;
    bytes -= node.slotBytes();
  }

  /** Makes the page the next to be evicted. */
  void demote(Node node) {
    remove(node);
    link(node, oldest);
    link(null, node);
    size++;
    bytes += node.slotBytes();
  }

  void touch(Node node) {
    if (node != newest) {
      remove(node);
      add(node);
    }
  }
}
