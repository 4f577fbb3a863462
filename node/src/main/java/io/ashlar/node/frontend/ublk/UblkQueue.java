package io.ashlar.node.frontend.ublk;

import io.ashlar.block.BlockDevice;
import io.ashlar.block.BlockRequest;
import io.ashlar.block.BlockRequest.Kind;
import io.ashlar.block.BlockRequest.Status;
import io.ashlar.block.Payload;
import io.ashlar.block.PayloadPool;
import io.ashlar.net.Bugs;
import io.ashlar.net.DataLoop;
import io.ashlar.node.frontend.queue.RequestBudget;
import io.ashlar.sys.Capabilities;
import io.ashlar.sys.CommandRing;
import io.ashlar.sys.Errno;
import io.ashlar.sys.FileDescriptorIo;
import io.ashlar.sys.SharedMapping;
import io.ashlar.sys.SyscallException;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the queue of one ublk device. Each tag has a command in the ring, which completes when a
 * request arrives. The next command commits the result and fetches again. Data stays in the
 * kernel's pages until the memory budget admits the request. Loop thread only.
 */
final class UblkQueue {
  private static final Logger LOG = LoggerFactory.getLogger(UblkQueue.class);
  private static final int FETCH = 0xc0107520;
  private static final int COMMIT_AND_FETCH = 0xc0107521;

  /** Lets the application continue while the loop completes the rest of a large batch. */
  private static final int COMMIT_BATCH = 8;

  private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

  private final Path node;
  private final BlockDevice target;
  private final DataLoop loop;
  private final PayloadPool pool;
  private final RequestBudget budget;
  private final Deque<Runnable> cleanup = new ArrayDeque<>();
  private final Deque<UblkRequest> waiting = new ArrayDeque<>();
  private final int fd;
  private final ByteBuffer descriptors;
  private final CommandRing ring;
  private final long session;
  private long heldBytes;
  private boolean submitScheduled;
  private volatile boolean open = true;

  /** Opens the character device and fetches on every tag. */
  UblkQueue(
      Path node,
      int depth,
      BlockDevice target,
      DataLoop loop,
      PayloadPool pool,
      RequestBudget budget)
      throws IOException {
    this.node = node;
    this.target = target;
    this.loop = loop;
    this.pool = pool;
    this.budget = budget;
    try {
      fd =
          FileDescriptorIo.open(
              node.toString(), FileDescriptorIo.O_RDWR | FileDescriptorIo.O_CLOEXEC, 0);
      cleanup.push(() -> FileDescriptorIo.close(fd));
      @SuppressWarnings("MustBeClosedChecker") // the cleanup closes it
      Arena arena = Arena.ofConfined();
      cleanup.push(arena::close);
      descriptors =
          SharedMapping.view(
              SharedMapping.map(arena, fd, 0, (long) depth * UblkRequest.BYTES, false));
      ring = new CommandRing(depth);
      cleanup.push(ring::close);
      session = target.openSession();
      cleanup.push(() -> target.endSession(session));
      var watch =
          loop.whenReadable(ring.descriptor(), this::receive)
              .orElseThrow(() -> new IOException("ublk needs the epoll library"));
      cleanup.push(watch::end);
      fetchAll(depth);
    } catch (IOException | RuntimeException failed) {
      close();
      throw failed;
    }
  }

  /**
   * The driver skips its partition scan for a server without CAP_SYS_ADMIN. The scan would run in
   * this process and hold the device's lock, so a daemon killed during it could never exit.
   */
  private void fetchAll(int depth) throws IOException {
    for (int tag = 0; tag < depth; tag++) {
      prepare(FETCH, tag, 0);
    }
    while (ring.unsubmitted() > 0) {
      Capabilities.withoutSysAdmin(ring::submit);
    }
    receive();
    if (!open) {
      throw new IOException("the kernel rejected the queue of " + node + ": see the daemon's log");
    }
  }

  /** Any thread. */
  boolean isOpen() {
    return open;
  }

  /** Submits and receives without waiting for an event. */
  void poll() {
    finishBatch();
    receive();
  }

  private void receive() {
    boolean more = true;
    while (open && more) {
      more = ring.poll(this::fetched);
    }
    admit();
  }

  private void fetched(long userData, int result) {
    int tag = (int) userData;
    if (result < 0) {
      if (result != -Errno.ENODEV) { // ENODEV: the device was deleted
        LOG.error("event=ublk_queue_failed device={} errno={}", node, -result);
      }
      close();
      return;
    }
    UblkRequest.read(descriptors, tag)
        .ifPresentOrElse(waiting::add, () -> commit(tag, -Errno.EINVAL));
  }

  /** Starts waiting requests. */
  private void admit() {
    while (!waiting.isEmpty() && budget.admits(heldBytes)) {
      start(waiting.remove());
    }
  }

  private void start(UblkRequest request) {
    Payload data = null;
    if (request.kind() == Kind.WRITE) {
      data = pool.lease(request.dataBytes());
      if (!copied(FileDescriptorIo.read(fd, data.view(), request.dataPosition()))) {
        data.release();
        commit(request.tag(), -Errno.EIO);
        return;
      }
    }
    heldBytes += request.dataBytes();
    budget.take(request.dataBytes());
    target.submit(
        session,
        new BlockRequest(
            request.kind(),
            request.offsetBytes(),
            request.lengthBytes(),
            request.fua(),
            data,
            (status, result) -> completed(request, status, result)));
  }

  private void completed(UblkRequest request, Status status, Payload data) {
    if (open) {
      boolean ok =
          status == Status.OK
              && (data == null
                  || copied(FileDescriptorIo.write(fd, data.view(), request.dataPosition())));
      int errno = status == Status.NO_SPACE ? Errno.ENOSPC : Errno.EIO;
      commit(request.tag(), ok ? request.dataBytes() : -errno);
    }
    if (data != null) {
      data.release();
    }
    heldBytes -= request.dataBytes();
    budget.giveBack(request.dataBytes());
  }

  private boolean copied(int errno) {
    if (errno != 0) {
      LOG.error("event=ublk_copy_failed device={} errno={}", node, errno);
    }
    return errno == 0;
  }

  private void commit(int tag, int result) {
    prepare(COMMIT_AND_FETCH, tag, result);
    if (ring.unsubmitted() >= COMMIT_BATCH) {
      submit();
    }
    scheduleSubmit(0);
  }

  /** struct ublksrv_io_cmd: q_id, tag, result. */
  private void prepare(int command, int tag, int result) {
    ring.prepare(fd, command, tag).putShort((short) 0).putShort((short) tag).putInt(result);
  }

  private void scheduleSubmit(long delayNanos) {
    if (!submitScheduled) {
      submitScheduled = true;
      loop.after(delayNanos, this::finishBatch);
    }
  }

  private void finishBatch() {
    submitScheduled = false;
    if (open) {
      submit();
      if (ring.unsubmitted() > 0) {
        scheduleSubmit(RETRY_NANOS);
      }
      admit();
    }
  }

  private void submit() {
    try {
      ring.submit();
    } catch (SyscallException failed) {
      Bugs.halt("ublk queue", failed); // the kernel reissues the requests to the next process
    }
  }

  /** Commits nothing more. Idempotent. */
  void close() {
    open = false;
    waiting.clear();
    while (!cleanup.isEmpty()) {
      cleanup.pop().run();
    }
  }
}
