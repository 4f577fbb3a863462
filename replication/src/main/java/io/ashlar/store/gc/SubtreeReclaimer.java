package io.ashlar.store.gc;

import io.ashlar.store.format.Format;
import io.ashlar.store.map.DeadNode;
import io.ashlar.store.map.LostNode;
import io.ashlar.store.map.NodeReader;
import io.ashlar.store.map.NodeStore;
import io.ashlar.store.map.NodeWord;
import io.ashlar.store.map.Place;
import io.ashlar.store.segment.Segments;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.List;

/**
 * Deferred freeing of trimmed or deleted subtrees, depth first to keep the queue short. Invariant:
 * an index page leaves the queue in the step that releases or queues its children, so a checkpoint
 * counts everything exactly once. Loop thread only.
 */
public final class SubtreeReclaimer {
  /** Callbacks into the engine. */
  public interface Host {
    /** Data below the page was released, in units of 16 bytes. */
    void reclaimed(DeadNode node, int units);

    /** Dead data was released. */
    void spaceReleased();
  }

  private final NodeStore nodes;
  private final Segments segments;
  private final Host host;
  private final ArrayDeque<DeadNode> queue = new ArrayDeque<>();
  private long units;
  private boolean busy;
  private boolean stopped;

  public SubtreeReclaimer(NodeStore nodes, Segments segments, Host host) {
    this.nodes = nodes;
    this.segments = segments;
    this.host = host;
  }

  public void restore(Collection<DeadNode> dead) {
    dead.forEach(this::queue);
  }

  private void queue(DeadNode node) {
    queue.add(node);
    units += unitsBelow(node);
  }

  /** The number of queued index pages. */
  public int pending() {
    return queue.size();
  }

  /** A lower bound on dead space that still counts as live, in units of 16 bytes. */
  public long units() {
    return units;
  }

  /** The size of compressed blocks is unknown until their leaves are read. */
  private static long unitsBelow(DeadNode node) {
    int least = Place.liveUnits(node.sealed() ? 1 : Format.PAGE_BYTES);
    return (long) NodeWord.mappedBlocks(node.word()) * least;
  }

  public List<DeadNode> all() {
    return List.copyOf(queue);
  }

  public void stop() {
    stopped = true;
  }

  public void add(DeadNode node) {
    queue(node);
    start();
  }

  public void start() {
    if (!busy && !stopped && !queue.isEmpty()) {
      busy = true;
      DeadNode node = queue.peek();
      nodes.readNode(
          node.word(),
          bytes -> {
            if (stopped) {
              return;
            }
            if (bytes == null || !NodeReader.read(bytes, node, new ChildVisitor(node))) {
              // Its children count as live until their segments are cleaned.
              nodes.nodeLost(
                  new LostNode(
                      node.replica(), node.leaf(), node.name(), NodeWord.place(node.word())));
            }
            done(node);
          });
    }
  }

  private final class ChildVisitor implements NodeReader.Visitor {
    private final DeadNode node;

    ChildVisitor(DeadNode node) {
      this.node = node;
    }

    @Override
    public void block(int page, int liveUnits) {
      segments.addLive(page, -liveUnits);
      host.reclaimed(node, liveUnits);
    }

    @Override
    public void node(DeadNode child) {
      queue.addFirst(child);
      units += unitsBelow(child);
    }
  }

  private void done(DeadNode node) {
    queue.remove(node);
    units -= unitsBelow(node);
    nodes.nodeLive(node.word(), -1);
    busy = false;
    host.spaceReleased();
    start();
  }
}
