package io.ashlar.node.backup;

import static io.ashlar.model.Blocks.BLOCK_BYTES;

import io.ashlar.backup.BackupException;
import io.ashlar.backup.VolumeSink;
import io.ashlar.block.BlockRequest;
import io.ashlar.block.PayloadPool;
import io.ashlar.codec.VolumeKey;
import io.ashlar.model.VolumeId;
import io.ashlar.model.VolumeView;
import io.ashlar.node.attach.Coordinators;
import io.ashlar.runtime.VolumeCoordinator;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;

/**
 * Writes to a volume through a coordinator without a device, for one thread at a time. The
 * coordinator is never reopened: if it ends, unflushed writes may be lost, so the job fails.
 */
final class VolumeWriter implements AutoCloseable {

  private static final int CLOSE_SECONDS = 30;
  private static final int STALL_SECONDS = 100;
  private static final ByteBuffer ZEROS = ByteBuffer.allocate(BLOCK_BYTES).asReadOnlyBuffer();

  private final Executor loop;
  private final BatchingSink sink;
  private final Coordinators coordinators;
  private final VolumeId volume;
  private final CompletableFuture<Session> session = new CompletableFuture<>();
  private final CompletableFuture<String> ended = new CompletableFuture<>();

  private record Session(VolumeCoordinator coordinator, long id) {}

  VolumeWriter(Executor loop, PayloadPool pool, Coordinators coordinators, VolumeId volume) {
    this.loop = loop;
    this.sink = new BatchingSink(loop, pool, this::submit, this::failure);
    this.coordinators = coordinators;
    this.volume = volume;
  }

  /** Waits as long as a pending rollback advances: an interrupted one would start over. */
  void open(long generation, Optional<VolumeKey> key) {
    open(generation, key, CompletableFuture.delayedExecutor(STALL_SECONDS, TimeUnit.SECONDS, loop));
  }

  /** Continues with the coordinator that the last job has retained, if the record names it. */
  void resumeOrOpen(io.ashlar.control.v1.VolumeView view, Optional<VolumeKey> key) {
    long generation = view.getMembership().getGeneration();
    long recorded = view.getMembership().getCoordinator().getInstance();
    CompletableFuture<Boolean> resumed =
        CompletableFuture.supplyAsync(
            () ->
                coordinators.resume(
                    volume, generation, recorded, view.getSizeBytes(), new Lifecycle()),
            loop);
    if (resumed.join()) {
      BackupException.await(session);
    } else {
      open(generation, key);
    }
  }

  /** Flushes, and leaves the coordinator open for the next job. */
  void retain(long generation) {
    sink.flush();
    Session open = session.resultNow();
    CompletableFuture.runAsync(
            () -> {
              if (ended.complete("the job has ended")) {
                open.coordinator().endSession(open.id());
                coordinators.retain(volume, open.coordinator(), generation);
              }
            },
            loop)
        .join();
  }

  /**
   * @param afterTimeout runs a task on the loop once the stall timeout has passed
   */
  void open(long generation, Optional<VolumeKey> key, Executor afterTimeout) {
    loop.execute(
        () -> coordinators.openForAttachment(volume, generation, key, false, new Lifecycle()));
    afterTimeout.execute(() -> failIfStalled(0, afterTimeout));
    BackupException.await(session);
  }

  /**
   * Passes on a pending rollback's position every second, until the volume is open or has failed.
   */
  void reportRollback(LongConsumer positionBytes) {
    CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS, loop)
        .execute(() -> {
          if (!session.isDone()) {
            coordinators
                .find(volume)
                .ifPresent(
                    it -> positionBytes.accept(it.machine().counters().rollbackPositionBytes));
            reportRollback(positionBytes);
          }
        });
  }

  private void failIfStalled(long rolledBackBefore, Executor afterTimeout) {
    if (session.isDone()) {
      return;
    }
    Optional<VolumeCoordinator> coordinator = coordinators.find(volume);
    long rolledBack = coordinator.map(it -> it.machine().counters().blocksRolledBack).orElse(0L);
    if (rolledBack > rolledBackBefore) {
      afterTimeout.execute(() -> failIfStalled(rolledBack, afterTimeout));
    } else {
      session.completeExceptionally(
          closed(
              coordinator
                  .map(it -> it.machine().waitingFor())
                  .filter(it -> !it.isEmpty())
                  .orElse("too few replicas respond")));
    }
  }

  private final class Lifecycle implements VolumeCoordinator.Listener {
    @Override
    public void serving(VolumeView view) {
      coordinators
          .find(volume)
          .filter(_ -> !ended.isDone())
          .ifPresent(coordinator -> {
            if (!session.complete(new Session(coordinator, coordinator.openSession()))) {
              coordinator.close();
            }
          });
    }

    @Override
    public void closed(String reason) {
      session.completeExceptionally(VolumeWriter.this.closed(reason));
      ended.complete(reason);
    }
  }

  private BackupException closed(String reason) {
    return BackupException.retryable("cannot write to volume %s: %s", volume, reason);
  }

  /** Fails all requests. Any thread. */
  void abandon(String reason) {
    session.completeExceptionally(closed(reason));
    var _ =
        session.thenAcceptAsync(
            open -> {
              if (!ended.isDone()) {
                open.coordinator().abandon(reason);
              }
            },
            loop);
  }

  /** Waits until the coordinator ends. */
  BackupException awaitFailure() {
    return closed(BackupException.await(ended));
  }

  /** Usable once the volume is open. */
  VolumeSink sink() {
    return sink;
  }

  /** Durably writes the blocks that are not all zeros. Any thread. */
  synchronized void writeSparse(long firstBlock, ByteBuffer data) {
    int count = data.remaining() / BLOCK_BYTES;
    int from = 0;
    for (int block = 0; block <= count; block++) {
      if (block == count || data.slice(block * BLOCK_BYTES, BLOCK_BYTES).equals(ZEROS)) {
        if (block > from) {
          sink.write(
              firstBlock + from, data.slice(from * BLOCK_BYTES, (block - from) * BLOCK_BYTES));
        }
        from = block + 1;
      }
    }
    sink.flush();
  }

  private void submit(BlockRequest request) {
    Session open = session.resultNow();
    open.coordinator().submit(open.id(), request);
  }

  private BackupException failure(BlockRequest.Status status) {
    return closed(
        status == BlockRequest.Status.NO_SPACE
            ? "a pool is full; free space or add a disk"
            : ended.getNow(status.name()));
  }

  @Override
  public void close() {
    session.cancel(false);
    loop.execute(() -> {
      if (!ended.isDone()) {
        coordinators.find(volume).ifPresent(VolumeCoordinator::close);
      }
    });
    var _ = ended.copy().completeOnTimeout("", CLOSE_SECONDS, TimeUnit.SECONDS).join();
    abandon("it did not close in time"); // the controller fences it
    sink.close();
  }
}
