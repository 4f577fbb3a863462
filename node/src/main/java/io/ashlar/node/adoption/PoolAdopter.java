package io.ashlar.node.adoption;

import io.ashlar.control.HostPort;
import io.ashlar.control.v1.AdoptReply;
import io.ashlar.control.v1.AdoptRequest;
import io.ashlar.model.DiskClass;
import io.ashlar.model.Invariants;
import io.ashlar.model.NodeId;
import io.ashlar.node.disk.Remedies;
import io.ashlar.node.pool.DiskChanges;
import io.ashlar.node.pool.DiskClasses;
import io.ashlar.node.pool.DiskRefusal;
import io.ashlar.store.pool.DiskPool;
import java.io.IOException;
import java.net.Proxy;
import java.net.Socket;
import java.util.List;
import java.util.stream.Collectors;

/** Carries out one adoption request. Blocking; one thread at a time. */
public final class PoolAdopter {
  private static final int PROBE_MILLIS = 1_000;

  /** Opens the disks that a class's state directory names, in place of its retired pool. */
  @FunctionalInterface
  public interface Reopener {
    void reopen(String diskClass) throws IOException, InterruptedException;
  }

  private final Handover handover;
  private final DiskClasses classes;
  private final Reopener reopener;

  public PoolAdopter(Handover handover, DiskClasses classes, Reopener reopener) {
    this.handover = handover;
    this.classes = classes;
    this.reopener = reopener;
  }

  AdoptReply run(AdoptRequest request) throws InterruptedException {
    Handover.Wanted wanted = wanted(request);
    boolean begun = handover.isUnfinished(wanted.pool());
    try {
      if (begun && !request.getDryRun()) {
        handover.finish(wanted.pool());
      }
      if (handover.hasTaken(wanted)) {
        begun = true;
      } else if (!begun) {
        take(wanted, request);
        begun = true;
      } else if (!request.getDryRun()) {
        return reply(AdoptReply.State.REFUSED, "it has adopted other disks of this class");
      }
      if (!request.getDryRun() && classes.pool(wanted.pool()).retire()) {
        reopener.reopen(wanted.pool());
      }
      return reply(AdoptReply.State.DONE, "");
    } catch (DiskRefusal | IOException failed) {
      return reply(
          begun || handover.isUnfinished(wanted.pool())
              ? AdoptReply.State.IN_PROGRESS
              : AdoptReply.State.REFUSED,
          failed instanceof IOException io ? Remedies.explain(io) : failed.getMessage());
    }
  }

  private void take(Handover.Wanted wanted, AdoptRequest request)
      throws IOException, DiskRefusal, InterruptedException {
    requireEmpty(wanted.pool());
    requireDown(wanted.labels().getFirst(), request.getOwnerAddress());
    try (Handover.Locked locked = handover.lock(wanted, List.of())) {
      if (request.getDryRun()) {
        return;
      }
      DiskChanges own = classes.pool(wanted.pool());
      // A replica that arrives meanwhile keeps its disk, and the removal is refused.
      for (DiskChanges.View disk : ownDisks(own)) {
        own.remove(Long.parseUnsignedLong(disk.id(), 16));
      }
      if (!own.retire()) {
        throw new DiskRefusal(
            DiskRefusal.Kind.WRONG_STATE, "%s has just received a disk: retry", handover.self());
      }
      handover.commit(wanted, locked);
    }
  }

  /** Two pools cannot be merged: both may hold a replica of one volume. */
  private void requireEmpty(String pool) throws DiskRefusal, InterruptedException {
    DiskChanges own = classes.pools().get(pool);
    if (own == null) {
      return;
    }
    int replicas = own.replicaCount();
    if (replicas > 0) {
      throw new DiskRefusal(
          DiskRefusal.Kind.WRONG_STATE,
          "%s has %d replicas in its own pool of class %s, and pools cannot be merged: empty it"
              + " with \"ashlar node drain %s --wait\" and uncordon it after the adoption, or"
              + " attach the disks to another node",
          handover.self(),
          replicas,
          pool,
          handover.self());
    }
    for (DiskChanges.View disk : ownDisks(own)) {
      if (disk.state() == DiskChanges.State.LEFT_OUT || disk.state() == DiskChanges.State.FAILED) {
        throw new DiskRefusal(
            DiskRefusal.Kind.WRONG_STATE,
            "disk %s of %s is missing or has failed, and may hold replicas: bring it back, or give"
                + " it up with \"ashlar disk remove --node %s %s\"",
            disk.id(),
            handover.self(),
            handover.self(),
            disk.id());
      }
    }
  }

  private static List<DiskChanges.View> ownDisks(DiskChanges pool) throws InterruptedException {
    return pool.list().stream().filter(it -> !it.id().isEmpty()).toList();
  }

  /** A node that has only lost the controllers still writes, to the originals of these disks. */
  private static void requireDown(String owner, String address) throws DiskRefusal {
    if (address.isEmpty()) {
      return;
    }
    try (Socket probe = new Socket(Proxy.NO_PROXY)) {
      probe.connect(HostPort.parse(address).address(), PROBE_MILLIS);
    } catch (IOException down) {
      return;
    }
    throw new DiskRefusal(
        DiskRefusal.Kind.WRONG_STATE,
        "node %s still accepts connections at %s: power it off first",
        owner,
        address);
  }

  /**
   * @throws IllegalArgumentException unless the request names the disks of exactly one pool
   */
  static Handover.Wanted wanted(AdoptRequest request) {
    List<String> pools =
        request.getDisksList().stream().map(it -> it.getPool()).distinct().toList();
    Invariants.require(
        pools.size() == 1
            && request.getLabelsCount() > 0
            && request.getDisksCount() <= DiskPool.DISKS_MAX,
        "an adoption names a node, and 1 to %s disks of one class",
        DiskPool.DISKS_MAX);
    return new Handover.Wanted(
        DiskClass.parse(pools.getFirst()),
        request.getDisksList().stream()
            .collect(Collectors.toMap(it -> it.getId(), it -> it.getDurableLsn(), Math::max)),
        request.getLabelsList().stream().map(it -> new NodeId(it).value()).toList());
  }

  private static AdoptReply reply(AdoptReply.State state, String reason) {
    return AdoptReply.newBuilder().setState(state).setReason(reason).build();
  }
}
