package io.ashlar.runtime;

import io.ashlar.wire.Message;

/**
 * Tells a link with a deep queue or large requests from one with lone small requests, for which two
 * more wake-ups would cost more than another core gains. Loop thread only.
 */
final class LinkLoad {
  private static final int DEEP_REQUESTS = 4;
  private static final int LARGE_BLOCKS = 32;

  /** An idle link only renews its lease, and is light after this many renewals. */
  private static final int IDLE_MESSAGES = 8;

  private final int hysteresis;

  /** The ids of the latest requests in a ring, and 0 for those that have their response. */
  private final long[] outstanding = new long[DEEP_REQUESTS];

  private int next;
  private int score;

  /**
   * @param hysteresis the requests that it takes to get from light to heavy, and back
   */
  LinkLoad(int hysteresis) {
    this.hysteresis = hysteresis;
  }

  void sent(Message message) {
    int step =
        switch (message) {
          case Message.Write write -> requested(write, write.run().count());
          case Message.Read read -> requested(read, read.count());
          case Message.WriteRange _, Message.Sync _ -> requested(message, 0);
          case Message.Renew _ -> -Math.ceilDiv(hysteresis, IDLE_MESSAGES);
          default -> 0;
        };
    score = Math.clamp(score + step, 0, hysteresis);
  }

  private int requested(Message request, int blocks) {
    boolean deep = outstanding[next] != 0;
    outstanding[next] = request.request();
    next = (next + 1) % DEEP_REQUESTS;
    return deep || blocks >= LARGE_BLOCKS ? 1 : -1;
  }

  void received(Message response) {
    for (int i = 0; i < DEEP_REQUESTS; i++) {
      if (outstanding[i] == response.request()) {
        outstanding[i] = 0;
      }
    }
  }

  boolean isHeavy() {
    return score == hysteresis;
  }

  boolean isLight() {
    return score == 0;
  }

  /** The link could not move, and tries again after more requests. */
  void postpone() {
    score = hysteresis / 2;
  }
}
