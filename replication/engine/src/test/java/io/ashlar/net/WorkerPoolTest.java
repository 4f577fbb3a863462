package io.ashlar.net;

import static io.ashlar.model.Blocks.BLOCK_BYTES;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.block.Payload;
import io.ashlar.codec.BlockEncoder;
import io.ashlar.codec.CompressionJob;
import io.ashlar.env.Workers;
import io.ashlar.model.Compression;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Phaser;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The node's threads for compression. */
@Timeout(60)
final class WorkerPoolTest {
  private final DataLoop loop = new DataLoop("test");

  @AfterEach
  void close() {
    loop.close();
  }

  @Test
  void sixteenCoresRunFourTasksOfOneRequestAtOnce() throws Exception {
    Phaser together = new Phaser(4);
    CompletableFuture<Boolean> doneOnLoop = new CompletableFuture<>();
    try (WorkerPool pool = new WorkerPool(16)) {
      pool.forLoop(loop)
          .run(
              "v",
              Collections.nCopies(8, together::arriveAndAwaitAdvance),
              () -> doneOnLoop.complete(loop.inLoop() && together.getPhase() == 2));
      assertThat(doneOnLoop.get()).isTrue();
    }
  }

  @Test
  void aDeepQueueDelaysAnotherOwnerByOneTask() {
    List<String> order = Collections.synchronizedList(new ArrayList<>());
    CompletableFuture<Void> queued = new CompletableFuture<>();
    try (WorkerPool pool = new WorkerPool(2)) {
      Workers workers = pool.forLoop(loop);
      workers.run("first", List.of(queued::join), () -> {});
      workers.run("bulk", Collections.nCopies(4, () -> order.add("bulk")), () -> {});
      workers.run("commit", List.of(() -> order.add("commit")), () -> {});
      queued.complete(null);
    }
    assertThat(order).containsExactly("bulk", "commit", "bulk", "bulk", "bulk");
  }

  @Test
  void fourWorkersShareOneVolumesLargeWrites() throws Exception {
    int writes = 128;
    Map<Thread, Integer> tasksByThread = new ConcurrentHashMap<>();
    BlockEncoder encoder =
        new BlockEncoder(
            Compression.ZSTD, bytes -> Payload.unpooled(ByteBuffer.allocate(bytes)), null);
    Payload text = text(256 * BLOCK_BYTES);
    Semaphore depth = new Semaphore(4);
    CountDownLatch completed = new CountDownLatch(writes);
    try (WorkerPool pool = new WorkerPool(16)) {
      for (int i = 0; i < writes; i++) {
        depth.acquire();
        CompressionJob job = encoder.compressionJob(text);
        List<Runnable> counted = new ArrayList<>();
        for (Runnable task : job.tasks()) {
          counted.add(() -> {
            task.run();
            tasksByThread.merge(Thread.currentThread(), 1, Integer::sum);
          });
        }
        pool.forLoop(loop)
            .run(
                "v",
                counted,
                () -> {
                  depth.release();
                  completed.countDown();
                });
      }
      completed.await();
    }
    int tasks = writes * 16;
    System.out.println("Tasks of 64 KiB by worker: " + tasksByThread.values());
    assertThat(tasksByThread.values().stream().mapToInt(it -> it).sum()).isEqualTo(tasks);
    assertThat(tasksByThread.values()).hasSize(4).allMatch(count -> count <= tasks * 2 / 5);
  }

  private static Payload text(int bytes) {
    Random random = new Random(1);
    StringBuilder text = new StringBuilder();
    while (text.length() < bytes) {
      text.append("node-").append(random.nextInt(100)).append(" says ").append(random.nextInt());
    }
    byte[] ascii = text.toString().getBytes(StandardCharsets.US_ASCII);
    return Payload.unpooled(ByteBuffer.allocateDirect(bytes).put(0, ascii, 0, bytes));
  }
}
