package io.ashlar.cli.bench;

import io.ashlar.sys.FileDescriptorIo;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;

/**
 * Overwrites a blank device and measures it, with direct I/O and a thread for each request in
 * flight.
 */
public final class LoadGenerator {
  private static final int MEBIBYTE = 1 << 20;

  private final int fd;
  private final long sizeBytes;
  private volatile boolean stopped;

  private LoadGenerator(int fd, long sizeBytes) {
    this.fd = fd;
    this.sizeBytes = sizeBytes;
  }

  /** The device is closed when this returns, also after an interrupt. */
  public static void run(Path device, Duration each, Consumer<BenchProgress> progress)
      throws IOException, InterruptedException {
    int fd =
        FileDescriptorIo.open(
            device.toString(),
            FileDescriptorIo.O_RDWR | FileDescriptorIo.O_DIRECT | FileDescriptorIo.O_CLOEXEC,
            0);
    try {
      LoadGenerator load =
          new LoadGenerator(
              fd, FileDescriptorIo.fileSize(fd, device.toString()) / MEBIBYTE * MEBIBYTE);
      load.requireBlank(device);
      load.fill(progress);
      load.measureAll(each, progress);
    } finally {
      FileDescriptorIo.close(fd);
    }
  }

  private void requireBlank(Path device) throws IOException {
    ByteBuffer start = buffer(MEBIBYTE);
    check("read", FileDescriptorIo.read(fd, start, 0));
    if (!start.equals(buffer(MEBIBYTE))) {
      throw new IOException(device + " holds data; the benchmark overwrites only a blank device");
    }
  }

  /** Reads of a thin volume's holes would touch no disk. */
  private void fill(Consumer<BenchProgress> progress) throws IOException, InterruptedException {
    long requests = sizeBytes / MEBIBYTE;
    var _ =
        measure(
            Workload.LARGE_WRITE,
            number -> {
              if (number % 64 == 0) {
                progress.accept(
                    BenchProgress.preparing(
                        "filling the volume: %d of %d MiB".formatted(number, requests)));
              }
              return number < requests;
            });
  }

  private void measureAll(Duration each, Consumer<BenchProgress> progress)
      throws IOException, InterruptedException {
    List<BenchResult> results = new ArrayList<>();
    for (Workload workload : Workload.values()) {
      progress.accept(
          new BenchProgress(BenchProgress.Phase.MEASURING, workload.title, List.copyOf(results)));
      long end = System.nanoTime() + each.toNanos();
      results.add(measure(workload, number -> number == 0 || System.nanoTime() - end < 0));
    }
    progress.accept(new BenchProgress(BenchProgress.Phase.FINISHED, "finished", results));
  }

  /** The time includes a final flush. */
  private BenchResult measure(Workload workload, LongPredicate continues)
      throws IOException, InterruptedException {
    Histogram latencies = new ConcurrentHistogram(/* numberOfSignificantValueDigits= */ 2);
    AtomicLong requests = new AtomicLong();
    Callable<Void> worker =
        () -> {
          work(workload, requests, continues, latencies);
          return null;
        };
    long begun = System.nanoTime();
    try (ExecutorService threads = Executors.newFixedThreadPool(workload.depth)) {
      for (Future<Void> ended : threads.invokeAll(Collections.nCopies(workload.depth, worker))) {
        ended.get();
      }
    } catch (ExecutionException failed) {
      throw new IOException(failed.getCause().getMessage(), failed);
    }
    check("flush", FileDescriptorIo.fdatasync(fd));
    double rate = latencies.getTotalCount() * 1e9 / (System.nanoTime() - begun);
    return new BenchResult(
        workload.title,
        Math.round(rate),
        Math.round(rate * workload.bytes),
        Math.round(latencies.getValueAtPercentile(50) / 1e3),
        Math.round(latencies.getValueAtPercentile(99) / 1e3),
        "");
  }

  private void work(
      Workload workload, AtomicLong requests, LongPredicate continues, Histogram latencies)
      throws IOException {
    ThreadLocalRandom random = ThreadLocalRandom.current();
    byte[] incompressible = new byte[workload.bytes];
    random.nextBytes(incompressible);
    ByteBuffer buffer = buffer(workload.bytes).put(0, incompressible);
    long slots = sizeBytes / workload.bytes;
    while (!stopped && !Thread.currentThread().isInterrupted()) {
      long number = requests.getAndIncrement();
      if (!continues.test(number)) {
        return;
      }
      long offset =
          (workload.isSequential() ? number % slots : random.nextLong(slots)) * workload.bytes;
      long begun = System.nanoTime();
      if (workload.reads()) {
        check("read", FileDescriptorIo.read(fd, buffer, offset));
      } else {
        check("write", FileDescriptorIo.write(fd, buffer, offset));
      }
      if (workload == Workload.COMMIT) {
        check("flush", FileDescriptorIo.fdatasync(fd));
      }
      latencies.recordValue(System.nanoTime() - begun);
    }
  }

  private static ByteBuffer buffer(int bytes) {
    return Arena.ofAuto().allocate(bytes, 4096).asByteBuffer();
  }

  private void check(String call, int errno) throws IOException {
    if (errno != 0) {
      stopped = true;
      throw new IOException(
          "a %s of the scratch volume failed with errno %d".formatted(call, errno));
    }
  }
}
