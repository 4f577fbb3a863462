package io.ashlar.protocol.peer;

import io.ashlar.protocol.ReadLoad;
import io.ashlar.protocol.SharingNotice;
import io.ashlar.store.schedule.AdaptiveWindow;
import io.ashlar.store.schedule.DiskSharing;
import io.ashlar.wire.Message;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Matches responses to the requests in flight on one connection, and sizes its read and write
 * windows by their latency. Each handler is called at most once. Loop thread only.
 */
final class InflightRequests {
  /** Heartbeats share the connection, so its queue must stay well below the member timeout. */
  private static final long TARGET_NANOS = 250_000_000;

  /**
   * The same for writes to a replica whose disk other volumes use, beyond two round trips. Those
   * volumes wait behind this one in sockets, network interfaces and run queues, none of which is
   * fair.
   */
  private static final long SHARED_TARGET_NANOS = 5_000_000;

  /** The same for reads from another node, which also wait for the device. */
  private static final long SHARED_READ_TARGET_NANOS =
      SHARED_TARGET_NANOS + DiskSharing.QUEUE_NANOS;

  /** What a write costs besides its blocks. */
  private static final int WRITE_OVERHEAD_BLOCKS = 3;

  /**
   * @param window null for a request without blocks
   */
  private record Entry(
      long sentAt,
      boolean timed,
      ResponseHandler handler,
      AdaptiveWindow window,
      int blocks,
      boolean io,
      int readDepth) {}

  /** In blocks: at least one part of a request. */
  final AdaptiveWindow reads = new AdaptiveWindow(TARGET_NANOS, 128, 256, 16_384);

  /** At least two parts, so that one is in transit while the replica writes the other. */
  final AdaptiveWindow writes = new AdaptiveWindow(TARGET_NANOS, 160, 1_024, 16_384);

  final ReadLoad readLoad = new ReadLoad();

  private final Map<Long, Entry> byId = new LinkedHashMap<>();

  /** When the request that was then the oldest got its response. */
  private long advancedAt = Long.MIN_VALUE;

  /** The lowest latency on this connection. */
  private long roundTripNanos = Long.MAX_VALUE;

  /** Whether other volumes' traffic waits behind the responses to reads. */
  boolean sharesReads;

  /** Of reads, writes and syncs; cumulative. */
  long ioResponses;

  long ioNanos;

  void add(Message request, boolean timed, ResponseHandler handler, long now) {
    Entry entry =
        switch (request) {
          case Message.Read read ->
              new Entry(now, timed, handler, reads, read.count(), true, readLoad.started());
          case Message.Write write ->
              new Entry(
                  now,
                  timed,
                  handler,
                  writes,
                  write.run().count() + WRITE_OVERHEAD_BLOCKS,
                  true,
                  0);
          default -> new Entry(now, timed, handler, null, 0, request instanceof Message.Sync, 0);
        };
    byId.put(request.request(), entry);
    if (entry.window != null) {
      entry.window.started(entry.blocks);
    }
  }

  /** Whether it says that the disk is shared, but not how long the write has waited. */
  boolean isUnmeasuredSharingNotice(Message response) {
    return response instanceof Message.Done done
        && done.detail() == SharingNotice.SHARED
        && isWrite(byId.get(response.request()));
  }

  private static boolean hasSharedDetail(Message response) {
    return response instanceof Message.Done done
        && SharingNotice.withoutWait(done.detail()) == SharingNotice.SHARED;
  }

  private boolean isWrite(Entry entry) {
    return entry != null && entry.window == writes;
  }

  /** Drops a response that matches no request. */
  void complete(Message response, long now) {
    Entry oldest = oldest();
    Entry entry = byId.remove(response.request());
    if (entry == null) {
      response.discard();
      return;
    }
    if (entry == oldest) {
      advancedAt = now;
    }
    roundTripNanos = Math.min(roundTripNanos, now - entry.sentAt);
    if (isWrite(entry) && hasSharedDetail(response)) {
      writes.completed(entry.blocks, now - entry.sentAt, 2 * roundTripNanos + SHARED_TARGET_NANOS);
    } else if (entry.window == reads && sharesReads) {
      reads.completed(
          entry.blocks, now - entry.sentAt, 2 * roundTripNanos + SHARED_READ_TARGET_NANOS);
    } else if (entry.window != null) {
      entry.window.completed(entry.blocks, now - entry.sentAt);
    }
    if (entry.readDepth > 0) {
      readLoad.completed(entry.readDepth, now - entry.sentAt, now);
    }
    if (entry.io) {
      ioResponses++;
      ioNanos += now - entry.sentAt;
    }
    entry.handler.onResponse(response, now);
  }

  int size() {
    return byId.size();
  }

  void failAll() {
    List<Entry> failed = new ArrayList<>(byId.values());
    byId.clear();
    readLoad.disconnected();
    roundTripNanos = Long.MAX_VALUE;
    failed.stream()
        .filter(entry -> entry.window != null)
        .forEach(entry -> entry.window.abandoned(entry.blocks));
    failed.forEach(entry -> entry.handler.onDisconnect());
  }

  /**
   * Since when the oldest request that is subject to the timeout has been first in line; {@code
   * now} if there is none.
   */
  long blockedSince(long now) {
    Entry oldest = oldest();
    return oldest == null ? now : Math.max(oldest.sentAt, advancedAt);
  }

  private Entry oldest() {
    for (Entry entry : byId.values()) {
      if (entry.timed) {
        return entry;
      }
    }
    return null;
  }
}
