package io.ashlar.node.pool;

import io.ashlar.disk.DiskInUseException;
import io.ashlar.disk.DiskLabel;
import io.ashlar.disk.DiskRefusedException;
import io.ashlar.net.DataLoop;
import io.ashlar.node.disk.DiskOrders;
import io.ashlar.node.disk.Remedies;
import io.ashlar.node.pool.DiskRefusal.Kind;
import io.ashlar.store.ReplicaStore.Result;
import io.ashlar.store.StoreEngine.Space;
import io.ashlar.store.pool.DiskPool;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lists, adds, drains and removes disks online. Invariant: a change is durable when its method
 * returns, and one add or removal runs at a time. Blocking; any thread but the loop.
 */
public final class DiskChanges {
  private static final Logger LOG = LoggerFactory.getLogger(DiskChanges.class);

  private static final int PATH_CHARS_MAX = 4095;

  /** A disk's lifecycle state. */
  public enum State {
    IN_USE,
    /** Its shards are moving to other disks. */
    DRAINING,
    /** It holds no shards and can be removed. */
    DRAINED,
    FAILED,
    /** It is missing, or is configured but could not be opened. */
    LEFT_OUT
  }

  /**
   * A disk's status.
   *
   * @param id 16 hex digits; empty if it is left out and not one of the node's disks
   * @param totalBytes usable capacity; 0 if left out
   * @param shards the number of shards on it
   * @param detail why it is left out, has failed or cannot drain, or where a shard is moving; may
   *     be empty
   */
  public record View(
      String id,
      Path path,
      State state,
      long totalBytes,
      long freeBytes,
      int shards,
      String detail) {}

  private final NodeDisks disks;
  private final DiskOrdersFile orders;
  private final DiskHistoryFile history;
  private final NewDiskOpener adding;
  private final DataLoop loop;
  private final DiskDrains drains;
  private final ReentrantLock changing = new ReentrantLock();

  /** Guarded by {@link #changing}. */
  private boolean retired;

  /** Disks whose removal is not yet persisted. Changed under {@link #changing}. */
  private final Map<Long, NodeDisk> halfRemoved = new ConcurrentHashMap<>();

  DiskChanges(
      NodeDisks disks,
      DiskOrdersFile orders,
      DiskHistoryFile history,
      NewDiskOpener adding,
      DataLoop loop) {
    this.history = history;
    this.disks = disks;
    this.orders = orders;
    this.adding = adding;
    this.loop = loop;
    this.drains = new DiskDrains(disks.pool(), loop);
  }

  // ---- list

  public List<View> list() throws InterruptedException {
    return onLoop(() -> {
      List<View> all = new ArrayList<>();
      disks.all().forEach(disk -> all.add(view(disk)));
      disks.leftOut().forEach(disk -> all.add(view(disk)));
      return all;
    });
  }

  private static View view(LeftOutDisk disk) {
    String id = disk.id().map(it -> NodeDisk.name(it)).orElse("");
    return new View(id, disk.path(), State.LEFT_OUT, 0, 0, 0, disk.reason());
  }

  private View view(NodeDisk disk) {
    Space space = disk.store().space();
    int shards = disks.pool().shardsOn(disk.id());
    return new View(
        disk.name(),
        disk.path(),
        state(disk),
        space.totalBytes(),
        space.freeBytes(),
        shards,
        detail(disk));
  }

  private String detail(NodeDisk disk) {
    if (disk.store().failed()) {
      return disk.store().failure();
    }
    Optional<Long> target = disks.pool().balancingTo(disk.id());
    if (target.isPresent()) {
      return "balancing: a shard is moving to " + NodeDisk.name(target.get());
    }
    long growable = disk.growth().growableBytes();
    if (growable > 0 && state(disk) == State.IN_USE) {
      return "grows as it fills, by up to %d GiB more".formatted(Math.ceilDiv(growable, 1L << 30));
    }
    return drains.stallReason(disk.id());
  }

  private State state(NodeDisk disk) {
    if (disk.store().failed()) {
      return State.FAILED;
    }
    if (!disks.pool().isDraining(disk.id())) {
      return State.IN_USE;
    }
    return disks.pool().isNeeded(disk.id()) ? State.DRAINING : State.DRAINED;
  }

  // ---- add

  /**
   * Adds a disk permanently.
   *
   * @param fileBytes size of the file to create if the path is missing; 0 if it must exist
   * @param erase whether to discard the disk's content
   */
  public View add(Path path, long fileBytes, boolean erase)
      throws DiskRefusal, InterruptedException {
    requirePath(path);
    if (fileBytes != 0) {
      refuseAs(Kind.INVALID, () -> DiskSettings.requireSize("a file", fileBytes));
    }
    return oneAtATime(() -> {
      int count = onLoop(() -> disks.pool().size());
      if (count >= DiskPool.DISKS_MAX) {
        throw new DiskRefusal(
            Kind.WRONG_STATE,
            "the node has the maximum of %s disks in this class: remove one first",
            count);
      }
      Optional<DiskLabel> own = protectOwnDisk(path, erase);
      if (onLoop(disks::awaitsDisks)) {
        throw new DiskRefusal(
            Kind.WRONG_STATE,
            "no disk of this class could be opened: reattach those that \"ashlar disk list\""
                + " shows as left out and restart the daemon, or remove them first if they are"
                + " lost");
      }
      DiskOpener.Ready ready =
          openNew(new NewDiskOpener.Request(path, fileBytes, erase), count + 1);
      View added = addToPool(ready);
      if (erase && own.isPresent() && !isStale(own.get())) {
        forgetMissing(own.get().identity().diskId());
      }
      return added;
    });
  }

  /** The class of the disk at this path, if it is one of this node's. */
  public Optional<String> classAt(Path path) throws DiskRefusal {
    requirePath(path);
    return adding.classOf(Sighting.at(path));
  }

  /** Whether the disk at this path was removed from this pool. */
  public boolean wasRemoved(Path path) {
    return idAt(path).filter(orders.current().removed()::containsKey).isPresent();
  }

  /** Whether the disk at this path belongs to this pool, in any state. */
  public boolean includes(Path path) throws InterruptedException {
    Optional<Long> id = idAt(path);
    return id.isPresent() && includes(id.get());
  }

  /** Whether this disk belongs to this pool, in any state. */
  public boolean includes(long id) throws InterruptedException {
    return halfRemoved.containsKey(id)
        || onLoop(() -> disks.find(id).isPresent() || disks.missing(id).isPresent());
  }

  private static Optional<Long> idAt(Path path) {
    return Sighting.at(path).label().map(label -> label.identity().diskId());
  }

  /** Refuses what would lose or revert this node's data. Returns the label if it is this node's. */
  private Optional<DiskLabel> protectOwnDisk(Path path, boolean erase)
      throws DiskRefusal, InterruptedException {
    Sighting there = Sighting.at(path);
    if (there.kind() == Sighting.Kind.VOLUME) {
      throw new DiskRefusal(Kind.INVALID, "%s %s: use a local disk", path, there.what());
    }
    Optional<DiskLabel> own = there.label().filter(label -> adding.isOurs(label.identity()));
    if (own.isEmpty()) {
      return own;
    }
    long id = own.get().identity().diskId();
    Optional<NodeDisk> inPool = onLoop(() -> disks.find(id).filter(disk -> !disk.store().failed()));
    if (inPool.isPresent() || isStale(own.get())) {
      if (!erase) {
        throw new DiskRefusal(
            Kind.WRONG_STATE,
            "%s has the id of disk %s, %s: see \"ashlar disk list\"",
            path,
            NodeDisk.name(id),
            inPool
                .map(it -> "which is in use at " + it.path())
                .orElse("but is a stale copy of it"));
      }
      return own;
    }
    boolean removed = orders.current().removed().containsKey(id);
    if (!(erase && removed) && onLoop(() -> disks.hasShardsOn(id))) {
      throw recoverAtNextStart(id, path);
    }
    return own;
  }

  private boolean isStale(DiskLabel label) {
    return label.isOlderThan(history.current().generation(label.identity().diskId()));
  }

  /** Only recovery at a start can tell what is current on a disk that returns. */
  private DiskRefusal recoverAtNextStart(long id, Path path) throws DiskRefusal {
    persist(now -> now.adding(id, path));
    return new DiskRefusal(
        Kind.WRONG_STATE,
        "%s is this node's disk %s and holds replicas; it was not changed, and its path is"
            + " recorded: start the daemon again to recover them",
        path,
        NodeDisk.name(id));
  }

  private static void requirePath(Path path) throws DiskRefusal {
    if (path.toString().length() > PATH_CHARS_MAX) {
      throw new DiskRefusal(
          Kind.INVALID, "the path is longer than 4095 characters: use a shorter one");
    }
    boolean odd = path.toString().chars().anyMatch(Character::isISOControl);
    if (!path.isAbsolute() || odd || !path.equals(path.normalize())) {
      throw new DiskRefusal(
          Kind.INVALID,
          "invalid path '%s': use an absolute path without '..' or control characters",
          path);
    }
  }

  private DiskOpener.Ready openNew(NewDiskOpener.Request wanted, int count) throws DiskRefusal {
    try {
      return adding.open(wanted, orders.current(), count);
    } catch (DiskRefusedException | DiskInUseException refused) {
      throw new DiskRefusal(Kind.WRONG_STATE, "%s", refused.getMessage());
    } catch (IOException failed) {
      throw new DiskRefusal(
          Kind.WRONG_STATE, "%s cannot be used: %s", wanted.path(), Remedies.explain(failed));
    }
  }

  private View addToPool(DiskOpener.Ready ready) throws DiskRefusal, InterruptedException {
    NodeDisk disk = ready.disk();
    boolean holds = onLoop(() -> closeIfNotEmpty(ready));
    if (holds) {
      throw recoverAtNextStart(disk.id(), disk.path());
    }
    persistAddition(disk);
    halfRemoved.remove(disk.id());
    Result result =
        awaitOnLoop(done -> {
          ready.timers().release();
          disks.pool().add(disk.store(), done::complete);
        });
    if (result != Result.OK) {
      persist(now -> now.forgetting(disk.id()));
      throw new DiskRefusal(
          Kind.DISK,
          "%s failed while being added: check the kernel log, and replace the disk",
          disk.path());
    }
    DiskHistory.Entry entry = history.opened(disk, List.of(disk.path()));
    history.change(now -> now.with(disk.id(), entry));
    LOG.info("event=disk_added disk={} path={}", disk.name(), disk.path());
    return onLoop(() -> {
      disks.add(disk);
      return view(disk);
    });
  }

  private static boolean closeIfNotEmpty(DiskOpener.Ready ready) {
    boolean holds = !ready.disk().store().replicas().isEmpty();
    if (holds) {
      ready.disk().store().close();
    }
    return holds;
  }

  /**
   * Persists the addition before the disk receives data, or a restart would not open it. Closes the
   * disk on failure.
   */
  private void persistAddition(NodeDisk disk) throws DiskRefusal, InterruptedException {
    try {
      persist(now -> now.adding(disk.id(), disk.path()));
    } catch (DiskRefusal notKept) {
      onLoop(() -> {
        disk.store().close();
        return null;
      });
      throw notKept;
    }
  }

  // ---- drain

  /** Starts or cancels a drain, which runs in the background and survives restarts. */
  public View drain(long id, boolean drain) throws DiskRefusal, InterruptedException {
    NodeDisk disk = requireDisk(id);
    if (drain && onLoop(() -> disks.pool().size()) == 1) {
      if (onLoop(() -> disks.pool().replicas().isEmpty() && !disk.store().failed())) {
        View now = onLoop(() -> view(disk));
        String detail = "it is the last disk of its class, and takes replicas until it is removed";
        return new View(now.id, now.path, State.DRAINED, now.totalBytes, now.freeBytes, 0, detail);
      }
      throw new DiskRefusal(
          Kind.WRONG_STATE,
          "disk %s is the only one of this node that works in its class: add another one first, or"
              + " move the volumes off with \"ashlar node drain\" or another disk-class",
          NodeDisk.name(id));
    }
    persist(now -> now.draining(id, drain));
    LOG.info("event={} disk={}", drain ? "drain_ordered" : "drain_cancelled", NodeDisk.name(id));
    return onLoop(() -> {
      if (drain) {
        drains.begin(id);
      } else {
        drains.cancel(id);
      }
      return view(disk);
    });
  }

  /** Resumes persisted drains. Loop thread only. */
  void resumeDrains() {
    orders.current().draining().forEach(drains::begin);
  }

  private void requireNotQuarantined() throws DiskRefusal {
    if (disks.isQuarantined()) {
      throw new DiskRefusal(
          Kind.WRONG_STATE,
          "the pool is closed because a disk is quarantined, and its data is untouched: restart the"
              + " node daemon to retry. To give that disk up instead, detach it before the"
              + " restart");
    }
  }

  private NodeDisk requireDisk(long id) throws DiskRefusal, InterruptedException {
    requireNotQuarantined();
    if (onLoop(() -> disks.missing(id)).isPresent()) {
      throw new DiskRefusal(
          Kind.WRONG_STATE,
          "disk %s is missing: reattach it and restart the daemon, or remove it if it is lost",
          NodeDisk.name(id));
    }
    Optional<NodeDisk> disk = onLoop(() -> disks.find(id));
    return disk.orElseThrow(() ->
        new DiskRefusal(
            Kind.UNKNOWN_DISK,
            "this node has no disk %s: see \"ashlar disk list\"",
            NodeDisk.name(id)));
  }

  // ---- remove

  /** Permanently removes a drained, failed or missing disk, or the last one of an empty pool. */
  public void remove(long id) throws DiskRefusal, InterruptedException {
    remove(id, /* evenLast= */ true);
  }

  /**
   * @param evenLast whether the last disk may go if the pool has no replica
   */
  public void remove(long id, boolean evenLast) throws DiskRefusal, InterruptedException {
    oneAtATime(() -> {
      if (!forgetMissing(id)) {
        removePresent(id, evenLast);
      }
      return null;
    });
  }

  private void removePresent(long id, boolean evenLast) throws DiskRefusal, InterruptedException {
    if (!halfRemoved.containsKey(id)) {
      removeFromPool(requireDisk(id), evenLast);
    }
    NodeDisk disk = halfRemoved.get(id);
    persist(now -> now.removing(id, disk.path()));
    halfRemoved.remove(id);
    history.forget(id);
    LOG.info("event=disk_removed disk={} path={}", disk.name(), disk.path());
  }

  /** Returns false if no such disk is missing. */
  private boolean forgetMissing(long id) throws DiskRefusal, InterruptedException {
    Optional<LeftOutDisk> missing = onLoop(() -> disks.missing(id));
    if (missing.isEmpty()) {
      return false;
    }
    persist(now -> now.removing(id, missing.get().path()));
    history.forget(id);
    LOG.info("event=disk_removed disk={} path={}", NodeDisk.name(id), missing.get().path());
    return onLoop(() -> {
      disks.forgetMissing(id);
      return true;
    });
  }

  private void removeFromPool(NodeDisk disk, boolean evenLast)
      throws DiskRefusal, InterruptedException {
    long id = disk.id();
    boolean last = evenLast && onLoop(() -> disks.pool().size() == 1 && !disk.store().failed());
    Optional<String> hindrance = onLoop(() -> last ? whyLastNotRemoved(disk) : whyNotRemoved(disk));
    if (hindrance.isPresent()) {
      throw new DiskRefusal(Kind.WRONG_STATE, "%s", hindrance.get());
    }
    Result result =
        awaitOnLoop(done -> {
          if (last) {
            disks.pool().removeLast(id, done::complete);
          } else {
            disks.pool().remove(id, done::complete);
          }
        });
    if (result != Result.OK) {
      onLoop(() -> restoreDrainState(id));
      throw new DiskRefusal(
          Kind.WRONG_STATE,
          "disk %s has just received a shard or failed: check \"ashlar disk list\" and retry",
          NodeDisk.name(id));
    }
    halfRemoved.put(id, disk);
    onLoop(() -> {
      disks.remove(disk);
      drains.forget(id);
      return null;
    });
  }

  /** Restores the disk's drain state after a failed removal. */
  private boolean restoreDrainState(long id) {
    boolean stays = !orders.current().draining().contains(id);
    if (stays) {
      disks.pool().stays(id);
    }
    return stays;
  }

  private Optional<String> whyLastNotRemoved(NodeDisk disk) {
    int replicas = disks.pool().replicas().size();
    return replicas == 0
        ? Optional.empty()
        : Optional.of(
            "disk %s is the last one of its class on this node, and holds %s replicas: change the disk-class of their volumes, drain the node, or add another disk"
                .formatted(disk.name(), replicas));
  }

  private Optional<String> whyNotRemoved(NodeDisk disk) {
    DiskPool pool = disks.pool();
    if (disk.store().failed()) {
      return pool.failed()
          ? Optional.of("all disks of this node have failed in this class: add a working one first")
          : Optional.empty();
    }
    if (pool.size() == 1) {
      return Optional.of(
          "the disk "
              + disk.name()
              + " is the only one of this node that works: add another one first");
    }
    if (pool.isNeeded(disk.id())) {
      return Optional.of(
          "disk %s holds %s shards: drain it first"
              .formatted(disk.name(), pool.shardsOn(disk.id())));
    }
    return Optional.empty();
  }

  /** How many replicas the open disks hold. */
  public int replicaCount() throws InterruptedException {
    return onLoop(() -> disks.pool().replicas().size());
  }

  /**
   * Refuses all further changes, so that adopted disks can replace this pool.
   *
   * @return false if the pool has an open or quarantined disk
   */
  public boolean retire() throws InterruptedException {
    changing.lockInterruptibly();
    try {
      retired = !disks.isQuarantined() && onLoop(() -> disks.all().isEmpty());
      return retired;
    } finally {
      changing.unlock();
    }
  }

  // ---- helpers

  private interface Change<T> {
    T run() throws DiskRefusal, InterruptedException;
  }

  private <T> T oneAtATime(Change<T> change) throws DiskRefusal, InterruptedException {
    requireNotQuarantined();
    if (!changing.tryLock()) {
      throw new DiskRefusal(
          Kind.IN_PROGRESS, "another disk is being added or removed: wait for it");
    }
    try {
      if (retired) {
        throw new DiskRefusal(
            Kind.IN_PROGRESS, "the node is adopting disks of this class: wait for it");
      }
      return change.run();
    } finally {
      changing.unlock();
    }
  }

  private static void refuseAs(Kind kind, Runnable check) throws DiskRefusal {
    try {
      check.run();
    } catch (IllegalArgumentException wrong) {
      throw new DiskRefusal(kind, "%s", wrong.getMessage());
    }
  }

  private void persist(UnaryOperator<DiskOrders> step) throws DiskRefusal {
    try {
      orders.change(step);
    } catch (IOException failed) {
      throw new DiskRefusal(
          Kind.DISK,
          "cannot save the change in the state directory: %s; make the directory"
              + " writable and repeat it",
          failed.getMessage());
    }
  }

  private <T> T onLoop(Supplier<T> task) throws InterruptedException {
    return await(CompletableFuture.supplyAsync(task, loop));
  }

  /** Starts an operation on the loop and waits for its result. */
  private Result awaitOnLoop(Consumer<CompletableFuture<Result>> begin)
      throws InterruptedException {
    CompletableFuture<Result> done = new CompletableFuture<>();
    loop.execute(() -> begin.accept(done));
    return await(done);
  }

  private static <T> T await(CompletableFuture<T> future) throws InterruptedException {
    try {
      return future.get();
    } catch (ExecutionException broken) {
      throw new IllegalStateException(broken.getCause());
    }
  }
}
