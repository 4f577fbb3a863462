package io.ashlar.node.frontend.queue;

/** Bounds the payloads of the requests that several devices or connections have in flight. */
public interface Backpressure {
  /** Whether a device that holds this much may start one more request, of any size. */
  boolean admits(long heldBytes);

  void take(long bytes);

  void giveBack(long bytes);
}
