package io.ashlar.net;

import io.netty.channel.IoEventLoop;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SingleThreadIoEventLoop;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.concurrent.Executor;

/**
 * One event loop that alternates quickly between its tasks and its descriptors. Netty's own runs
 * tasks, including those that they add, for up to a second without polling, and cannot be
 * configured below 100 ms. One busy volume would delay all disk completions and heartbeats for that
 * long.
 */
final class TimeSlicedLoopGroup extends MultiThreadIoEventLoopGroup {
  /** Netty checks this after every 64 tasks. */
  private static final long SLICE_NANOS = 100_000;

  /**
   * @param afterTasks runs on the loop after each slice that had tasks
   */
  TimeSlicedLoopGroup(String name, IoHandlerFactory factory, Runnable afterTasks) {
    super(1, new DefaultThreadFactory(name), factory, afterTasks);
  }

  @Override
  protected IoEventLoop newChild(Executor executor, IoHandlerFactory factory, Object... args) {
    Runnable afterTasks = (Runnable) args[0];
    return new SingleThreadIoEventLoop(this, executor, factory) {
      @Override
      protected boolean runAllTasks(long timeoutNanos) {
        boolean ran = super.runAllTasks(SLICE_NANOS);
        if (ran) {
          afterTasks.run();
        }
        return ran;
      }
    };
  }
}
