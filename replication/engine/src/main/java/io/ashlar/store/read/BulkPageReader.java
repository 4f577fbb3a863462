package io.ashlar.store.read;

import static io.ashlar.store.format.Format.PAGE_BYTES;

import io.ashlar.block.Payload;
import io.ashlar.block.PayloadPool;
import io.ashlar.env.Disk;
import io.ashlar.store.format.Format;
import io.ashlar.store.map.NodeStore.NodeReceiver;
import io.ashlar.store.map.NodeWord;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Reads many index pages in disk order, joining nearby ones. Single use, on the loop or blocking.
 */
final class BulkPageReader {
  /** The largest gap that is cheaper to read than to skip. */
  private static final int GAP_PAGES_MAX = 8;

  private static final int RUN_PAGES_MAX = 64;
  private static final int RUNS_AT_ONCE = 32;

  /** The reads in flight beside client I/O. */
  private static final int QUEUE_DEPTH = 4;

  private final Disk disk;
  private final PayloadPool pool;
  private final long[] words;
  private final NodeReceiver receiver;
  private final ArrayDeque<Run> queued = new ArrayDeque<>();

  BulkPageReader(Disk disk, PayloadPool pool, long[] words, NodeReceiver receiver) {
    this.disk = disk;
    this.pool = pool;
    this.words = words;
    this.receiver = receiver;
  }

  /** Index pages that one read covers. */
  private record Run(int[] indexes, long firstPage, int pages) {}

  /** Runs whose reads are in flight. */
  private record InFlight(List<Run> runs, Payload[] payloads, Disk.Reading reading) {}

  /** Reads on the loop, until all pages are delivered or the disk is no longer open. */
  void start(BooleanSupplier open) {
    queued.addAll(runs(words));
    for (int i = 0; i < QUEUE_DEPTH; i++) {
      readNext(open);
    }
  }

  private void readNext(BooleanSupplier open) {
    if (queued.isEmpty() || !open.getAsBoolean()) {
      return;
    }
    Run run = queued.remove();
    Payload pages = pool.lease(run.pages * PAGE_BYTES);
    disk.read(
        run.firstPage << Format.PAGE_SHIFT,
        pages.view(),
        errno -> {
          completed(run, pages, errno);
          readNext(open);
        });
  }

  /** Blocks, and reads the next group while decoding the current one. */
  void run() {
    readAll(runs(words));
    readAll(List.copyOf(queued));
  }

  private void readAll(List<Run> runs) {
    InFlight before = begin(List.of());
    for (int from = 0; from < runs.size(); from += RUNS_AT_ONCE) {
      InFlight next = begin(runs.subList(from, Math.min(runs.size(), from + RUNS_AT_ONCE)));
      finish(before);
      before = next;
    }
    finish(before);
  }

  private static List<Run> runs(long[] words) {
    int[] order = byPlace(words);
    List<Run> runs = new ArrayList<>();
    int from = 0;
    while (from < order.length) {
      long first = page(words[order[from]]);
      long end = first + pages(words[order[from]]);
      int to = from + 1;
      while (to < order.length
          && page(words[order[to]]) <= end + GAP_PAGES_MAX
          && page(words[order[to]]) + pages(words[order[to]]) <= first + RUN_PAGES_MAX) {
        end = Math.max(end, page(words[order[to]]) + pages(words[order[to]]));
        to++;
      }
      runs.add(new Run(Arrays.copyOfRange(order, from, to), first, (int) (end - first)));
      from = to;
    }
    return runs;
  }

  private static int[] byPlace(long[] words) {
    Integer[] order = new Integer[words.length];
    Arrays.setAll(order, i -> i);
    Arrays.sort(order, Comparator.comparingLong(i -> page(words[i])));
    return Arrays.stream(order).mapToInt(Integer::intValue).toArray();
  }

  private static long page(long word) {
    return NodeWord.pageNumber(word);
  }

  /** Disk pages that an index page spans. */
  static int pages(long word) {
    int end = NodeWord.offsetBytes(word) + NodeWord.lengthBytes(word);
    return (end + PAGE_BYTES - 1) >>> Format.PAGE_SHIFT;
  }

  private InFlight begin(List<Run> runs) {
    Payload[] payloads = new Payload[runs.size()];
    ByteBuffer[] views = new ByteBuffer[runs.size()];
    long[] offsets = new long[runs.size()];
    for (int i = 0; i < runs.size(); i++) {
      payloads[i] = pool.lease(runs.get(i).pages * PAGE_BYTES);
      views[i] = payloads[i].view();
      offsets[i] = runs.get(i).firstPage << Format.PAGE_SHIFT;
    }
    return new InFlight(runs, payloads, disk.beginNow(offsets, views));
  }

  private void finish(InFlight begun) {
    int[] outcomes = begun.reading.await();
    for (int i = 0; i < outcomes.length; i++) {
      completed(begun.runs.get(i), begun.payloads[i], outcomes[i]);
    }
  }

  private void completed(Run run, Payload pages, int errno) {
    if (errno == 0) {
      receive(run, pages);
    } else if (run.indexes.length > 1) {
      queued.addAll(splitRun(run));
    } else {
      receiver.node(run.indexes[0], null);
    }
    pages.release();
  }

  private void receive(Run run, Payload pages) {
    for (int index : run.indexes) {
      long word = words[index];
      int at = (int) (page(word) - run.firstPage) * PAGE_BYTES + NodeWord.offsetBytes(word);
      receiver.node(index, Format.littleEndian(pages.view(at, NodeWord.lengthBytes(word))));
    }
  }

  /** Retries individually, so that a bad sector costs only its own index pages. */
  private List<Run> splitRun(Run run) {
    return Arrays.stream(run.indexes)
        .mapToObj(index -> new Run(new int[] {index}, page(words[index]), pages(words[index])))
        .toList();
  }
}
