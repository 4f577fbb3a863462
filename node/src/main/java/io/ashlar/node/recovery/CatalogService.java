package io.ashlar.node.recovery;

import io.ashlar.block.AlignedPool;
import io.ashlar.control.v1.CatalogEntries;
import io.ashlar.control.v1.CatalogGrpc;
import io.ashlar.control.v1.ListCatalogRequest;
import io.ashlar.control.v1.PutCatalogReply;
import io.ashlar.disk.FileDisk;
import io.ashlar.env.Disk;
import io.ashlar.guard.RareLog;
import io.ashlar.guard.ThreadFailures;
import io.ashlar.net.DataLoop;
import io.ashlar.node.pool.NodeDisks;
import io.ashlar.store.engine.StoreFormat;
import io.grpc.Context;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.LoggerFactory;

/**
 * Serves the recovery catalog to controllers. Its disk I/O runs on one thread, off the data loop.
 */
public final class CatalogService extends CatalogGrpc.CatalogImplBase implements AutoCloseable {
  private static final RareLog RARE = new RareLog(LoggerFactory.getLogger(CatalogService.class));
  private static final long MAINTENANCE_SECONDS = 2;

  private final Supplier<Map<NodeDisks, DataLoop>> pools;
  private final DataLoop loop;
  private final RecoveryCatalog catalog = new RecoveryCatalog(this::open);
  private final ScheduledExecutorService thread =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().name("catalog").daemon().factory());
  private volatile boolean closed;

  private interface Request<T> {
    T run() throws IOException;
  }

  /**
   * @param pools each with its loop. The catalog is on the disks of all.
   */
  public CatalogService(Supplier<Map<NodeDisks, DataLoop>> pools, DataLoop loop) {
    this.pools = pools;
    this.loop = loop;
    var _ =
        thread.scheduleWithFixedDelay(
            ThreadFailures.repeatable(this::maintain),
            MAINTENANCE_SECONDS,
            MAINTENANCE_SECONDS,
            TimeUnit.SECONDS);
  }

  @Override
  public void put(CatalogEntries request, StreamObserver<PutCatalogReply> observer) {
    serve(
        observer,
        () -> {
          catalog.update(inventory(), request.getEntriesList());
          return PutCatalogReply.getDefaultInstance();
        });
  }

  @Override
  public void list(ListCatalogRequest request, StreamObserver<CatalogEntries> observer) {
    serve(
        observer,
        () -> CatalogEntries.newBuilder().addAllEntries(catalog.list(inventory())).build());
  }

  private <T> void serve(StreamObserver<T> observer, Request<T> request) {
    Future<?> task =
        thread.submit(() -> {
          try {
            observer.onNext(request.run());
            observer.onCompleted();
          } catch (IOException | RuntimeException failed) {
            observer.onError(Status.INTERNAL.withDescription(failed.getMessage()).asException());
          }
        });
    // Retries must not pile up behind a stalled disk.
    Context.current().addListener(_ -> task.cancel(false), Runnable::run);
  }

  private void maintain() {
    try {
      catalog.update(inventory(), List.of());
    } catch (IOException | RuntimeException failed) { // an escaping one would end the schedule
      if (!closed) {
        RARE.warn("update", "event=catalog_not_updated reason=\"{}\"", failed.getMessage());
      }
    }
  }

  private RecoveryCatalog.Inventory inventory() throws IOException {
    RecoveryCatalog.Inventory inventory =
        new RecoveryCatalog.Inventory(new HashMap<>(), new HashSet<>());
    pools
        .get()
        .forEach(
            (disks, own) -> CompletableFuture.runAsync(() -> read(disks, inventory), own).join());
    if (closed) {
      throw new IOException(
          "the node is shutting down"); // a closed pool's inventory must not prune entries
    }
    return inventory;
  }

  private static void read(NodeDisks disks, RecoveryCatalog.Inventory into) {
    into.disks().putAll(disks.workingPaths());
    disks.pool().replicas().forEach(replica -> into.volumes().add(replica.meta().volume().value()));
  }

  private Disk open(long diskId, Path path) throws IOException {
    Disk disk = FileDisk.openUnlocked(path, loop, loop);
    try {
      if (StoreFormat.identify(disk, new AlignedPool(0))
          .filter(it -> it.diskId() == diskId)
          .isEmpty()) {
        throw new IOException(path + " now leads to another disk");
      }
      return disk;
    } catch (IOException failed) {
      disk.close();
      throw failed;
    }
  }

  /** Call before the pool is closed. */
  @Override
  public void close() {
    closed = true;
    thread.execute(catalog::close);
    thread.shutdown();
  }
}
