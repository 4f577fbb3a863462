package io.ashlar.store;

import java.util.ArrayDeque;

/**
 * A barrier over in-flight operations: waits for those started before it, but not for later ones.
 * Loop thread only.
 */
public final class UnderWay {
  /** The operations started between two barriers. */
  private static final class Span {
    int count;
    Runnable whenOver;
  }

  private final ArrayDeque<Span> spans = new ArrayDeque<>();

  public UnderWay() {
    spans.add(new Span());
  }

  /** Registers an operation. Run the result exactly once, when it completes. */
  public Runnable begin() {
    Span mine = spans.getLast();
    mine.count++;
    return () -> {
      mine.count--;
      runReady();
    };
  }

  /** Runs the task once all earlier operations have completed, possibly inside the call. */
  public void afterThese(Runnable task) {
    spans.getLast().whenOver = task;
    spans.add(new Span());
    runReady();
  }

  private void runReady() {
    while (spans.size() > 1 && spans.peek().count == 0) {
      spans.poll().whenOver.run();
    }
  }
}
