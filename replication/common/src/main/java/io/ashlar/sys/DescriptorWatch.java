package io.ashlar.sys;

import com.sun.jna.Native;
import java.io.IOException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/** Edge-triggered readiness of one descriptor, for an event loop that has no epoll of its own. */
public final class DescriptorWatch implements AutoCloseable {
  private static final int EPOLL_CLOEXEC = 02000000;
  private static final int EPOLL_CTL_ADD = 1;
  private static final int EPOLLIN = 1;
  private static final int EPOLLET = 1 << 31;
  private static final int CLOSE_CHECK_MILLIS = 1_000;

  /** struct epoll_event. Its size depends on the architecture, but the mask always comes first. */
  private final int[] event = {EPOLLIN | EPOLLET, 0, 0, 0};

  private final int epoll;
  private volatile boolean closed;

  /** Starts a thread that passes {@code task} to the loop whenever {@code fd} becomes readable. */
  public DescriptorWatch(int fd, Executor loop, Runnable task) throws IOException {
    epoll = LibC.epoll_create1(EPOLL_CLOEXEC);
    if (epoll < 0) {
      throw new SyscallException("epoll_create1", "descriptor " + fd, Native.getLastError());
    }
    if (LibC.epoll_ctl(epoll, EPOLL_CTL_ADD, fd, event) < 0) {
      int errno = Native.getLastError();
      var _ = LibC.close(epoll);
      throw new SyscallException("epoll_ctl", "descriptor " + fd, errno);
    }
    Thread.ofPlatform().name("watch-" + fd).daemon().start(() -> watch(loop, task));
  }

  private void watch(Executor loop, Runnable task) {
    try {
      while (!closed) {
        if (LibC.epoll_wait(epoll, event, 1, CLOSE_CHECK_MILLIS) > 0) {
          loop.execute(task);
        }
      }
    } catch (RejectedExecutionException stopped) {
      // The watch ends with its loop.
    } finally {
      var _ = LibC.close(epoll);
    }
  }

  /** Does not wait, so the task may still run afterwards. */
  @Override
  public void close() {
    closed = true;
  }
}
