package io.ashlar.sanity.cluster;

import java.util.concurrent.FutureTask;

/** Something that goes on while its caller does something else. */
public final class Beside {
  /** What goes on. */
  @FunctionalInterface
  public interface Work {
    void run() throws Exception;
  }

  private Beside() {}

  /** Begins it on a thread of its own; {@link FutureTask#get} waits for it and has its error. */
  public static FutureTask<Void> begin(Work work) {
    FutureTask<Void> task =
        new FutureTask<>(() -> {
          work.run();
          return null;
        });
    Thread.ofPlatform().daemon().name("beside").start(task);
    return task;
  }
}
