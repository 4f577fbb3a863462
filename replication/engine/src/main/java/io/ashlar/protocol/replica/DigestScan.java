package io.ashlar.protocol.replica;

import io.ashlar.model.ChangedExtents;
import io.ashlar.model.ExtentLayers;
import io.ashlar.model.Version;
import io.ashlar.protocol.ReplicaSession;
import io.ashlar.store.ReplicaStore;
import io.ashlar.store.ReplicaStore.Result;
import io.ashlar.wire.Comparison;
import io.ashlar.wire.Message.Outcome;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Responds to one {@link Comparison.Compare}: skips to the next data, and digests a window of
 * extents from the index alone. Its index reads have a resync's priority. Loop thread only.
 */
final class DigestScan {
  /** Enough to overlap index reads, and few enough that a client's request waits for few. */
  private static final int LOOKUPS_MAX = 16;

  private final ReplicaStore store;
  private final ReplicaSession session;
  private final Comparison.Compare request;
  private final ViewDigest views;
  private final Deque<Long> extents = new ArrayDeque<>();
  private final SortedMap<Long, Long> digests = new TreeMap<>();

  /** Of the window; 0 until the first page is listed. */
  private long end;

  private int lookups;
  private boolean failed;

  DigestScan(ReplicaStore store, ReplicaSession session, Comparison.Compare request) {
    this.store = store;
    this.session = session;
    this.request = request;
    this.views = new ViewDigest(request.snapshots());
  }

  void start() {
    store.changes(Version.NONE, request.fromExtent(), this::listed);
  }

  private void listed(Result result, ChangedExtents page) {
    if (result != Result.OK) {
      session.done(request.request(), Outcome.FAILED, 0);
      return;
    }
    if (end == 0) {
      end = windowEnd(page);
    }
    page.below(end).extentsWithData().forEach(extents::add);
    if (page.end() < end) {
      store.changes(Version.NONE, page.end(), this::listed);
    } else {
      lookUp();
    }
  }

  /** Aligned, so that identical replicas choose the same end however their pages are cut. */
  private long windowEnd(ChangedExtents first) {
    long last = first.extentsWithData().findFirst().orElse(first.end() - 1);
    return Math.min(ChangedExtents.END, (last / request.extents() + 1) * request.extents());
  }

  private void lookUp() {
    if (session.ended()) {
      return;
    }
    while (!failed && lookups < LOOKUPS_MAX && !extents.isEmpty()) {
      long extent = extents.poll();
      lookups++;
      store.layers(extent, Version.NONE, (result, index) -> found(extent, result, index));
    }
    if (lookups > 0) {
      return;
    }
    if (failed || !store.isComplete()) {
      session.done(request.request(), Outcome.FAILED, 0);
    } else {
      digests.values().removeIf(digest -> digest == 0);
      session.send(new Comparison.Compared(request.request(), end, digests));
    }
  }

  private void found(long extent, Result result, ExtentLayers index) {
    lookups--;
    if (result == Result.OK) {
      long group = extent - extent % Comparison.Compared.GROUP_EXTENTS;
      digests.merge(group, views.of(extent, index), Long::sum);
    } else {
      failed = true;
    }
    lookUp();
  }
}
