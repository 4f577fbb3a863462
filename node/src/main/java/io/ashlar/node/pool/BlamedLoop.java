package io.ashlar.node.pool;

import io.ashlar.env.Readiness;
import io.ashlar.env.Timers;
import io.ashlar.net.DataLoop;
import io.ashlar.quarantine.Culprit;
import java.util.Optional;
import java.util.concurrent.Executor;

/** The store loop as one disk uses it: an exception in its timers or completions names the disk. */
final class BlamedLoop implements Timers, Executor, Readiness {
  private final DataLoop loop;

  /** Null until the disk's label is known. */
  private volatile Culprit disk;

  BlamedLoop(DataLoop loop) {
    this.loop = loop;
  }

  void identify(Culprit known) {
    disk = known;
  }

  void blame(Throwable failure) {
    if (disk != null) {
      disk.blame(failure);
    }
  }

  Runnable blamed(Runnable task) {
    return () -> {
      try {
        task.run();
      } catch (RuntimeException | Error failure) {
        blame(failure);
        throw failure;
      }
    };
  }

  @Override
  public void after(long delayNanos, Runnable task) {
    loop.after(delayNanos, blamed(task));
  }

  @Override
  public boolean inLoop() {
    return loop.inLoop();
  }

  @Override
  public void execute(Runnable task) {
    loop.execute(blamed(task));
  }

  @Override
  public Optional<Watched> whenReadable(int fd, Runnable task) {
    return loop.whenReadable(fd, blamed(task));
  }
}
