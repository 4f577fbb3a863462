package io.ashlar.node.frontend.fuse;

import io.ashlar.block.BlockDevice;
import io.ashlar.env.Readiness;
import io.ashlar.env.Timers;
import io.ashlar.net.Bugs;
import io.ashlar.sys.DescriptorWatch;
import io.ashlar.sys.FuseChannel;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads one FUSE connection's requests on the volume's loop. The kernel queues them until {@link
 * #start} and after {@link #drain}.
 */
final class FuseServer {
  private static final Logger log = LoggerFactory.getLogger(FuseServer.class);

  /** After this many requests or bytes, the loop's other descriptors get their turn. */
  private static final int BATCH_REQUESTS = 32;

  private static final int BATCH_BYTES = 1 << 20;

  private final String name;
  private final List<FuseChannel> channels;
  private final FuseChannel channel;
  private final BlockDevice device;
  private final Executor loop;
  private final FuseMemory memory;
  private final FuseMemory.Share share;
  private final FuseReplyQueue replies;
  private final FuseRequests requests;
  private Readiness.Watched watch;
  private long session;
  private boolean blocking = true;
  private boolean batchScheduled;
  private boolean draining;
  private volatile boolean connected = true;

  /**
   * @param channels the mounted one, then any clones that an older release made. They share one
   *     queue, so only the first is read. {@link #end} closes them
   */
  FuseServer(
      String name,
      FuseFile file,
      List<FuseChannel> channels,
      BlockDevice device,
      Executor loop,
      FuseMemory memory) {
    this.name = name;
    this.channels = List.copyOf(channels);
    this.channel = channels.getFirst();
    this.device = device;
    this.loop = loop;
    this.memory = memory;
    this.share = memory.share(this::scheduleBatch);
    this.replies = new FuseReplyQueue(channel, loop);
    this.requests =
        new FuseRequests(channel, replies, file, share, request -> device.submit(session, request));
  }

  /**
   * Opens a session with the device and starts reading. Any thread.
   *
   * @param resend true if an earlier process served this connection
   */
  void start(boolean resend) throws IOException {
    if (resend) {
      // Before the first read, or our own requests would arrive twice.
      new FuseAnswers().resend(channel);
    }
    loop.execute(() -> {
      session = device.openSession();
      watch = watchChannel();
    });
  }

  private Readiness.Watched watchChannel() {
    return loop instanceof Readiness readiness
        ? readiness.whenReadable(channel.descriptor(), this::serve).orElseGet(this::watchOnThread)
        : watchOnThread();
  }

  private Readiness.Watched watchOnThread() {
    try {
      return new DescriptorWatch(channel.descriptor(), loop, this::serve)::close;
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  /**
   * Stops reading for good. Any thread.
   *
   * @return completes when no request is in flight, with whether the kernel got every reply
   */
  CompletableFuture<Boolean> drain() {
    CompletableFuture<Boolean> drained = new CompletableFuture<>();
    loop.execute(() -> {
      draining = true;
      requests.whenIdle(() -> {
        replies.flush();
        drained.complete(!replies.hasFailed() && !requests.hasFailed());
      });
    });
    return drained;
  }

  /** Asks the kernel for the requests that have no reply, and reads its queue. Any thread. */
  void renew() {
    loop.execute(() -> {
      // A request in flight would arrive twice.
      if (connected && !draining && requests.isIdle()) {
        replies.flush();
        resendIfSupported();
        serve();
      }
    });
  }

  private void resendIfSupported() {
    try {
      new FuseAnswers().resend(channel);
    } catch (IOException unsupported) {
      log.warn("event=fuse_resend_failed volume={} reason=\"{}\"", name, unsupported.getMessage());
    }
  }

  /** Ends the session and closes the channels, once the file system is unmounted. Any thread. */
  void end() {
    connected = false;
    loop.execute(() -> {
      watch.end();
      share.end();
      device.endSession(session);
      replies.flush();
      channels.forEach(FuseChannel::close); // on the loop, where late replies are written
    });
  }

  /** False once the kernel has aborted the connection, which is permanent. */
  boolean isConnected() {
    return connected;
  }

  private void serve() {
    if (!connected || draining || batchScheduled) {
      return;
    }
    try {
      if (blocking) {
        channel.setBlocking(false);
        blocking = false;
      }
      readBatch();
    } catch (RejectedExecutionException stopping) {
      // An error would reach the pod; without a reply, the next process gets the request.
      log.debug("event=fuse_stopped volume={}", name);
    } catch (IOException failed) {
      log.error("event=fuse_read_failed volume={}", name, failed);
    } catch (RuntimeException | Error broken) {
      Bugs.halt("fuse", broken); // the kernel would wait forever for the reply
    }
  }

  /** Readiness is edge-triggered: this either drains the queue or arranges for another batch. */
  private void readBatch() throws IOException {
    int bytes = 0;
    for (int count = 0; count < BATCH_REQUESTS && bytes < BATCH_BYTES; count++) {
      if (!share.admit()) {
        return;
      }
      FuseFrame frame = memory.frame();
      int lengthBytes = channel.read(frame.address(), FuseFrame.CAPACITY_BYTES);
      if (lengthBytes == FuseChannel.RETRY) {
        return;
      }
      if (lengthBytes == FuseChannel.UNMOUNTED) {
        connected = false;
        return;
      }
      bytes += lengthBytes;
      requests.handle(frame.memory());
    }
    scheduleBatch();
  }

  private void scheduleBatch() {
    if (batchScheduled) {
      return;
    }
    batchScheduled = true;
    Runnable batch =
        () -> {
          batchScheduled = false;
          serve();
        };
    if (loop instanceof Timers timers) {
      timers.after(1, batch); // unlike a task, a timer runs only after the loop has polled for I/O
    } else {
      loop.execute(batch);
    }
  }
}
