package io.ashlar.node.adoption;

import io.ashlar.control.v1.ClaimReport;
import io.ashlar.control.v1.HeartbeatReply;
import io.ashlar.control.v1.HeartbeatRequest;
import io.ashlar.control.v1.NodeDiskReport;
import io.ashlar.control.v1.PoolDisk;
import io.ashlar.node.agent.HeartbeatListener;
import io.ashlar.node.pool.NodeDisks;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tells the controllers in every heartbeat which disks this node has and how far their logs are
 * durable. That is the evidence by which another node later tells them from outdated copies.
 * Thread-safe.
 */
public final class DiskReporter implements HeartbeatListener {
  private static final Logger LOG = LoggerFactory.getLogger(DiskReporter.class);
  private static final int IDS_MAX = 256;
  private final Consumer<String> superseded;
  private final Map<String, List<PoolDisk>> pools = new TreeMap<>();
  private final Map<String, Set<Long>> removed = new TreeMap<>();
  private final NodeDiskReport.Builder report = NodeDiskReport.newBuilder();
  private boolean complete;
  private volatile Optional<String> declared = Optional.empty();
  private volatile String newClaim = "";

  /**
   * @param superseded receives the node that has adopted this node's disks
   */
  public DiskReporter(Consumer<String> superseded) {
    this.superseded = superseded;
  }

  /** Call on the pool's loop. */
  public void sample(String diskClass, NodeDisks disks) {
    if (disks.isStopped()) {
      return;
    }
    List<PoolDisk> now = new ArrayList<>();
    disks
        .positions()
        .forEach((id, lsn) -> {
          PoolDisk.Builder disk = PoolDisk.newBuilder().setId(id).setPool(diskClass);
          lsn.ifPresent(disk::setDurableLsn);
          disks.openedLsn(id).ifPresent(disk::setOpenedLsn);
          now.add(disk.build());
        });
    update(diskClass, now, disks.removed());
  }

  private synchronized void update(String diskClass, List<PoolDisk> disks, Set<Long> gone) {
    boolean changed = !disks.equals(pools.put(diskClass, disks));
    changed |= !gone.equals(removed.put(diskClass, gone));
    if (changed) {
      report.setSequence(report.getSequence() + 1).clearDisks().clearRemoved();
      pools.values().forEach(report::addAllDisks);
      removed.values().stream().flatMap(Set::stream).limit(IDS_MAX).forEach(report::addRemoved);
    }
  }

  /** Call once all pools are sampled: a report without one would drop it from the record. */
  public synchronized void start() {
    complete = true;
  }

  /** Call once all pools are closed. */
  public synchronized void stop() {
    report.setSequence(report.getSequence() + 1).setStopped(true);
  }

  synchronized void foreign(SortedSet<Long> disks) {
    List<Long> ids = disks.stream().limit(IDS_MAX).toList();
    if (!ids.equals(report.getForeignList())) {
      report.clearForeign().addAllForeign(ids).clearProblemDisk().clearProblem();
    }
  }

  /** The Node's disk annotation; empty until a controller has sent it. */
  public Optional<String> declared() {
    return declared;
  }

  /** The pool claim that the last reply called new, or an empty text. */
  String newClaim() {
    return newClaim;
  }

  synchronized void declarationProblem(String reason) {
    if (!reason.isEmpty() && !reason.equals(report.getDeclarationProblem())) {
      LOG.warn("event=declared_disks_not_added reason=\"{}\"", reason);
    }
    report.setDeclarationProblem(reason);
  }

  synchronized void claim(ClaimReport claim) {
    if (!report.hasClaim() || !claim.equals(report.getClaim())) {
      LOG.info("event=pool_claim name={} problem=\"{}\"", claim.getName(), claim.getProblem());
      report.setSequence(report.getSequence() + 1).setClaim(claim);
    }
  }

  synchronized void problem(long disk, String reason) {
    if (!reason.isEmpty() && !reason.equals(report.getProblem())) {
      LOG.warn("event=disks_not_adopted reason=\"{}\"", reason);
    }
    report.setProblemDisk(disk).setProblem(reason);
  }

  @Override
  public synchronized Consumer<HeartbeatReply> sending(HeartbeatRequest.Builder request) {
    if (complete) {
      NodeDiskReport.Builder sent = report.build().toBuilder();
      request.setDisks(sent);
    }
    return reply -> {
      newClaim = reply.getNewClaim();
      if (reply.hasDeclaredDisks()) {
        declared = Optional.of(reply.getDeclaredDisks());
      }
      if (!reply.getSupersededBy().isEmpty()) {
        superseded.accept(reply.getSupersededBy());
      }
    };
  }
}
