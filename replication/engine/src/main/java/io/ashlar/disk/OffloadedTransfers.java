package io.ashlar.disk;

import io.ashlar.env.Disk;
import io.ashlar.env.Readiness;
import io.ashlar.sys.AsyncIo.Operation;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/**
 * Submits a disk's transfers on a disk loop, because the kernel's part of a request costs more than
 * the store's. The transfers of one turn cross as a batch, and so do their completions. A lone
 * small transfer stays on the store loop, where it needs no wake-ups. Store loop only.
 */
final class OffloadedTransfers {
  private static final int LONE_BYTES_MAX = 64 << 10;

  private final Executor loop;
  private final Executor diskLoop;
  private final AsyncTransfers.Fallback local;
  private final Remote remote;
  private List<Transfer> pending = new ArrayList<>();
  private int offloaded;
  private volatile boolean closed;

  /**
   * @param local submits on the store loop
   * @param blocking any thread; completes on the store loop
   */
  OffloadedTransfers(
      Path path,
      int fd,
      Executor loop,
      DiskAccess.Loop diskLoop,
      AsyncTransfers.Fallback local,
      AsyncTransfers.Fallback blocking) {
    this.loop = loop;
    this.diskLoop = diskLoop.executor();
    this.local = local;
    this.remote = new Remote(blocking);
    this.diskLoop.execute(() -> remote.open(path, fd, diskLoop.readiness()));
  }

  void transfer(
      Operation operation,
      long offset,
      ByteBuffer[] parts,
      Runnable inspection,
      Disk.Callback done) {
    if (pending.isEmpty()) {
      loop.execute(this::flush);
    }
    pending.add(new Transfer(operation, offset, parts, inspection, done));
  }

  private void flush() {
    if (closed) {
      return;
    }
    List<Transfer> batch = pending;
    pending = new ArrayList<>();
    Transfer first = batch.getFirst();
    if (batch.size() == 1 && offloaded == 0 && Disk.lengthOf(first.parts) <= LONE_BYTES_MAX) {
      local.transfer(first.operation, first.offset, first.parts, first.caller);
    } else {
      offloaded += batch.size();
      diskLoop.execute(() -> batch.forEach(remote::submit));
    }
  }

  /** Waits for the transfers that the kernel has taken. Any thread but the disk loop. */
  void close() {
    closed = true;
    try {
      CompletableFuture.runAsync(remote::close, diskLoop).join();
    } catch (RejectedExecutionException ended) {
      remote.close();
    }
  }

  private final class Transfer implements Disk.Callback {
    private final Operation operation;
    private final long offset;
    private final ByteBuffer[] parts;
    private final Runnable inspection;
    private final Disk.Callback caller;
    private int errno;

    Transfer(
        Operation operation,
        long offset,
        ByteBuffer[] parts,
        Runnable inspection,
        Disk.Callback caller) {
      this.operation = operation;
      this.offset = offset;
      this.parts = parts;
      this.inspection = inspection;
      this.caller = caller;
    }

    /** On the disk loop. */
    @Override
    public void done(int result) {
      errno = result;
      if (errno == 0) {
        inspection.run();
      }
      remote.completed(this);
    }

    /** On the store loop. */
    void deliver(int result) {
      offloaded--;
      if (!closed) {
        caller.done(result);
      }
    }
  }

  /** Disk loop only. */
  private final class Remote {
    private final AsyncTransfers.Fallback blocking;
    private Optional<AsyncTransfers> queue = Optional.empty();
    private List<Transfer> completed = new ArrayList<>();

    Remote(AsyncTransfers.Fallback blocking) {
      this.blocking =
          (operation, offset, parts, transfer) ->
              blocking.transfer(operation, offset, parts, ((Transfer) transfer)::deliver);
    }

    void open(Path path, int fd, Readiness readiness) {
      queue = AsyncTransfers.open(path, fd, diskLoop, readiness, blocking);
    }

    void submit(Transfer it) {
      if (closed) {
        return;
      }
      if (queue.isPresent()) {
        queue.get().transfer(it.operation, it.offset, it.parts, it);
      } else {
        blocking.transfer(it.operation, it.offset, it.parts, it);
      }
    }

    void completed(Transfer transfer) {
      if (completed.isEmpty()) {
        diskLoop.execute(this::report);
      }
      completed.add(transfer);
    }

    private void report() {
      List<Transfer> batch = completed;
      completed = new ArrayList<>();
      if (!closed) {
        loop.execute(() -> batch.forEach(it -> it.deliver(it.errno)));
      }
    }

    void close() {
      queue.ifPresent(AsyncTransfers::close);
    }
  }
}
