package io.ashlar.store.read;

import static io.ashlar.store.format.Format.PAGE_BYTES;

import io.ashlar.block.Payload;
import io.ashlar.block.PayloadPool;
import io.ashlar.env.Disk;
import io.ashlar.store.format.Format;
import io.ashlar.store.format.IndexPageSalt;
import io.ashlar.store.map.DeadNode;
import io.ashlar.store.map.LostNode;
import io.ashlar.store.map.NodeStore;
import io.ashlar.store.map.NodeWord;
import io.ashlar.store.map.Place;
import io.ashlar.store.segment.Segments;
import java.nio.ByteBuffer;

/**
 * Connects the block maps to the log: reads index pages and updates the segments' live counts.
 * Owned by the opening thread, then by the loop.
 */
public final class IndexPageIo implements NodeStore {
  /** Callbacks into recovery, and later into the engine. */
  public interface Host {
    void reclaim(DeadNode node);

    void cleaningNeeded();

    void updateBuffered(boolean crowded);

    void nodeLost(LostNode node);
  }

  private final Disk disk;
  private final PayloadPool pool;
  private final Segments segments;
  private Host host;
  private boolean stopped;

  /**
   * @param opening the host until {@link #setHost} is called
   */
  public IndexPageIo(Disk disk, PayloadPool pool, Segments segments, Host opening) {
    this.disk = disk;
    this.pool = pool;
    this.segments = segments;
    this.host = opening;
  }

  public void setHost(Host running) {
    host = running;
  }

  /** Ends bulk reads early. */
  public void stop() {
    stopped = true;
  }

  private static long offset(long word) {
    return NodeWord.pageNumber(word) << Format.PAGE_SHIFT;
  }

  private static ByteBuffer bytes(Payload pages, long word) {
    return Format.littleEndian(
        pages.view(NodeWord.offsetBytes(word), NodeWord.lengthBytes(word)).slice());
  }

  @Override
  public void readNode(long word, ReadCallback done) {
    Payload pages = pool.lease(BulkPageReader.pages(word) * PAGE_BYTES);
    segments.pin(NodeWord.pageNumber(word));
    disk.read(
        offset(word),
        pages.view(),
        errno -> {
          segments.unpin(NodeWord.pageNumber(word));
          done.done(errno == 0 ? unsalted(word, bytes(pages, word)) : null);
          pages.release();
        });
  }

  @Override
  public void readNodes(long[] words, NodeReceiver receiver) {
    for (long word : words) {
      segments.pin(NodeWord.pageNumber(word));
    }
    NodeReceiver unpinning =
        (index, bytes) -> {
          segments.unpin(NodeWord.pageNumber(words[index]));
          receiver.node(index, unsalted(words[index], bytes));
        };
    new BulkPageReader(disk, pool, words, unpinning).start(() -> !stopped);
  }

  @Override
  public void readNodesNow(long[] words, NodeReceiver receiver) {
    NodeReceiver unsalting = (index, bytes) -> receiver.node(index, unsalted(words[index], bytes));
    new BulkPageReader(disk, pool, words, unsalting).run();
  }

  /** Passes on the null of a read error. */
  private ByteBuffer unsalted(long word, ByteBuffer page) {
    return page == null ? null : IndexPageSalt.remove(page, sequenceOf(word));
  }

  @Override
  public long sequenceOf(long word) {
    return segments.sequence(segments.segmentOf(NodeWord.pageNumber(word)));
  }

  @Override
  public void updateBuffered(boolean crowded) {
    host.updateBuffered(crowded);
  }

  @Override
  public void blockLive(int page, int units) {
    blockLive(Place.pageNumber(0, page), units);
  }

  @Override
  public void blockLive(long page, int units) {
    segments.addLiveBlock(page, units);
  }

  @Override
  public void blockDied(long place, int units) {
    segments.markDead(place, units);
  }

  @Override
  public void nodeLive(long word, int sign) {
    segments.addLive(
        NodeWord.pageNumber(word), sign * (NodeWord.lengthBytes(word) / NodeWord.UNIT_BYTES));
  }

  @Override
  public void reclaim(DeadNode node) {
    host.reclaim(node);
  }

  @Override
  public void cleaningNeeded() {
    host.cleaningNeeded();
  }

  @Override
  public void nodeLost(LostNode node) {
    host.nodeLost(node);
  }
}
