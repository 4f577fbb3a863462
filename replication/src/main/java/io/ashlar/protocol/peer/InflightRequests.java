package io.ashlar.protocol.peer;

import io.ashlar.wire.Message;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Matches responses to the requests in flight on one connection. Each handler is called at most
 * once. Loop thread only.
 */
final class InflightRequests {
  private record Entry(long sentAt, boolean timed, ResponseHandler handler) {}

  private final Map<Long, Entry> byId = new LinkedHashMap<>();

  void add(long id, boolean timed, ResponseHandler handler, long now) {
    byId.put(id, new Entry(now, timed, handler));
  }

  /** Drops a response that matches no request. */
  void complete(Message response, long now) {
    Entry entry = byId.remove(response.request());
    if (entry == null) {
      response.discard();
    } else {
      entry.handler.onResponse(response, now);
    }
  }

  int size() {
    return byId.size();
  }

  void failAll() {
    List<Entry> failed = new ArrayList<>(byId.values());
    byId.clear();
    failed.forEach(entry -> entry.handler.onDisconnect());
  }

  /**
   * When the oldest request that is subject to the timeout was sent; {@code now} if there is none.
   */
  long oldestSentAt(long now) {
    for (Entry entry : byId.values()) {
      if (entry.timed) {
        return entry.sentAt;
      }
    }
    return now;
  }
}
