package io.ashlar.node.frontend.fuse;

import io.ashlar.block.BlockDevice;
import io.ashlar.block.BlockRequest;
import io.ashlar.block.BlockRequest.Kind;
import io.ashlar.block.BlockRequest.Status;
import io.ashlar.block.Payload;
import io.ashlar.net.Bugs;
import io.ashlar.sys.FuseChannel;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves one FUSE connection: a reader thread for each of its channels. Requests go to the volume's
 * loop; the answer is written there when the completion comes. What this process leaves without an
 * answer as it ends is sent again to the next one.
 *
 * <p>Until {@link #start} nothing is read, and the kernel keeps the requests.
 */
final class FuseServer {
  private static final Logger log = LoggerFactory.getLogger(FuseServer.class);

  private final String name;
  private final FuseFile file;
  private final List<FuseChannel> channels;
  private final BlockDevice device;
  private final Executor loop;
  private final FuseMemory memory;
  private final FuseMemory.Share share;
  private final List<Thread> readers = new ArrayList<>();
  private final FuseAnswers loopAnswers = new FuseAnswers();
  private long session;
  private volatile boolean connected = true;

  /**
   * @param channels the mounted one and its clones; closed by {@link #end}
   * @param memory for its requests, and those of other connections
   */
  FuseServer(
      String name,
      FuseFile file,
      List<FuseChannel> channels,
      BlockDevice device,
      Executor loop,
      FuseMemory memory) {
    this.name = name;
    this.file = file;
    this.channels = List.copyOf(channels);
    this.device = device;
    this.loop = loop;
    this.memory = memory;
    this.share = memory.share();
  }

  /**
   * Opens a session with the device and begins to read.
   *
   * @param resend true if an earlier process served this connection
   */
  void start(boolean resend) throws IOException {
    if (resend) {
      // Before the readers: afterwards our own requests would come a second time.
      new FuseAnswers().resend(channels.getFirst());
    }
    loop.execute(() -> session = device.openSession());
    for (int i = 0; i < channels.size(); i++) {
      FuseChannel channel = channels.get(i);
      readers.add(
          Thread.ofPlatform()
              .name("fuse-" + name + "-" + i)
              .daemon()
              .start(() -> readAll(channel)));
    }
  }

  /**
   * Ends it once the file system is unmounted, which ends the readers; waits for them. The channels
   * are closed then.
   *
   * @return whether the readers have ended; else their channels stay open, since one who reads on
   *     would come to whatever has got the number of the descriptor
   */
  boolean end(long timeoutMillis) throws InterruptedException {
    share.end();
    long endNanos = System.nanoTime() + timeoutMillis * 1_000_000;
    for (Thread reader : readers) {
      reader.join(Math.max(1, (endNanos - System.nanoTime()) / 1_000_000));
    }
    boolean ended = readers.stream().noneMatch(Thread::isAlive);
    loop.execute(
        () -> {
          device.endSession(session);
          if (ended) {
            channels.forEach(FuseChannel::close); // here, where late answers are written
          }
        });
    return ended;
  }

  /** False once the kernel has aborted the connection, which is permanent. */
  boolean isConnected() {
    return connected;
  }

  // ---- reader threads

  private void readAll(FuseChannel channel) {
    FuseAnswers answers = new FuseAnswers();
    try {
      FuseFrame frame = memory.frame();
      while (frame != null) {
        frame = readOne(channel, frame, answers);
      }
    } catch (RejectedExecutionException ending) {
      // The process ends. An error would reach users; without an answer the next process is asked.
      log.debug("fuse reader ended with the loop volume={}", name);
    } catch (IOException failed) {
      log.error("fuse reader ended volume={}", name, failed);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    } catch (RuntimeException | Error broken) {
      Bugs.halt("fuse reader", broken); // the kernel would wait for ever for what it has read
    }
  }

  /** Returns the frame for the next request, or null when there will be none. */
  private FuseFrame readOne(FuseChannel channel, FuseFrame frame, FuseAnswers answers)
      throws IOException, InterruptedException {
    int lengthBytes = channel.read(frame.address(), FuseFrame.CAPACITY_BYTES);
    if (lengthBytes == FuseChannel.RETRY) {
      return frame;
    }
    if (lengthBytes == FuseChannel.UNMOUNTED) {
      connected = false;
      memory.putBack(frame);
      return null;
    }
    return serve(channel, frame, answers) ? memory.frame() : frame;
  }

  /** Returns true if the frame went to the loop. */
  private boolean serve(FuseChannel channel, FuseFrame frame, FuseAnswers answers)
      throws InterruptedException {
    ByteBuffer request = frame.memory();
    long unique = FuseWire.unique(request);
    int result = file.answer(request, answers.out(), FuseAnswers.bodyIndex());
    if (result == FuseFile.NOT_MINE) {
      return toLoop(channel, frame, unique, answers);
    }
    if (result >= 0) {
      answers.body(channel, unique, result);
    } else if (result != FuseFile.NO_ANSWER) {
      answers.error(channel, unique, -result);
    }
    return false;
  }

  private boolean toLoop(FuseChannel channel, FuseFrame frame, long unique, FuseAnswers answers)
      throws InterruptedException {
    BlockRequest asked = asked(channel, frame, unique);
    if (asked == null) {
      answers.error(channel, unique, FuseWire.EOPNOTSUPP);
      return false;
    }
    loop.execute(() -> device.submit(session, asked));
    return asked.kind() == Kind.WRITE && asked.lengthBytes() > FuseMemory.SMALL_BYTES;
  }

  /** The request in the engine's words; null if it is something that we cannot do. */
  private BlockRequest asked(FuseChannel channel, FuseFrame frame, long unique)
      throws InterruptedException {
    ByteBuffer request = frame.memory();
    long offset = FuseWire.offsetBytes(request);
    return switch (FuseWire.opcode(request)) {
      case FuseWire.READ -> read(channel, unique, offset, FuseWire.sizeBytes(request));
      case FuseWire.WRITE -> write(channel, frame, unique);
      case FuseWire.FSYNC -> request(channel, unique, Kind.FLUSH, 0, 0);
      case FuseWire.FALLOCATE -> fallocate(channel, request, unique);
      default -> null;
    };
  }

  private BlockRequest fallocate(FuseChannel channel, ByteBuffer request, long unique) {
    Kind kind = fallocateKind(FuseWire.fallocateMode(request));
    if (kind == null) {
      return null;
    }
    long length = FuseWire.fallocateLengthBytes(request);
    return request(channel, unique, kind, FuseWire.offsetBytes(request), length);
  }

  private static Kind fallocateKind(int mode) {
    if (mode == (FuseWire.FALLOCATE_KEEP_SIZE | FuseWire.FALLOCATE_PUNCH_HOLE)) {
      return Kind.TRIM;
    }
    return mode == (FuseWire.FALLOCATE_KEEP_SIZE | FuseWire.FALLOCATE_ZERO_RANGE)
        ? Kind.ZERO
        : null;
  }

  private BlockRequest request(
      FuseChannel channel, long unique, Kind kind, long offset, long length) {
    return new BlockRequest(
        kind,
        offset,
        length,
        false,
        null,
        (status, data) -> complete(channel, unique, status, data));
  }

  private BlockRequest read(FuseChannel channel, long unique, long offset, int size)
      throws InterruptedException {
    share.take(size);
    return new BlockRequest(
        Kind.READ,
        offset,
        size,
        false,
        null,
        (status, data) -> {
          complete(channel, unique, status, data);
          share.give(size);
        });
  }

  private BlockRequest write(FuseChannel channel, FuseFrame frame, long unique)
      throws InterruptedException {
    ByteBuffer request = frame.memory();
    int size = FuseWire.sizeBytes(request);
    if (size < 0 || size > FuseWire.lengthBytes(request) - FuseWire.LEAD_BYTES) {
      throw new IllegalStateException("WRITE of " + size + " bytes with less data");
    }
    boolean fua = (FuseWire.writeOpenFlags(request) & FuseWire.O_DSYNC) != 0;
    return new BlockRequest(
        Kind.WRITE,
        FuseWire.offsetBytes(request),
        size,
        fua,
        size > FuseMemory.SMALL_BYTES ? share.dataOf(frame, size) : share.copyOf(frame, size),
        (status, data) -> {
          if (status == Status.OK) {
            loopAnswers.written(channel, unique, size);
          } else {
            complete(channel, unique, status, data);
          }
        });
  }

  // ---- loop thread

  /** Takes the data over. */
  private void complete(FuseChannel channel, long unique, Status status, Payload data) {
    try {
      if (status == Status.OK && data != null) {
        loopAnswers.data(channel, unique, data.view());
      } else {
        loopAnswers.error(channel, unique, errno(status));
      }
    } finally {
      if (data != null) {
        data.release();
      }
    }
  }

  private static int errno(Status status) {
    return switch (status) {
      case OK -> 0;
      case NO_SPACE -> FuseWire.ENOSPC;
      case IO_ERROR, INVALID, SHUT_DOWN -> FuseWire.EIO;
    };
  }
}
