package io.ashlar.controller.cluster;

import io.ashlar.control.v1.BlockRange;
import io.ashlar.control.v1.ListBlocksReply;
import io.ashlar.controller.directory.AgentException;
import io.ashlar.controller.directory.health.ObservedReplica;
import io.ashlar.controller.placement.space.Account;
import io.ashlar.controller.placement.space.Claim;
import io.ashlar.controller.placement.space.Ledger;
import io.ashlar.controller.placement.space.PoolId;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.state.RollbackJob;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.model.Blocks;
import io.ashlar.model.ByteSizes;
import io.ashlar.model.Compression;
import io.ashlar.model.Member;
import io.ashlar.model.NodeId;
import io.ashlar.model.Snapshot;
import io.ashlar.model.VolumeId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.ToLongFunction;

/**
 * The space that a rollback takes. It writes the target's blocks again, and the blocks that these
 * replace are freed only if no newer snapshot holds them.
 *
 * @param growthBytes for each replica; an upper bound unless the blocks were stored with a stronger
 *     codec than the volume has now
 * @param presentBytes what a replica takes now
 */
public record RollbackSpace(long growthBytes, long presentBytes) {

  /**
   * Asks an in-sync replica. Blocks are listed only if a cheap bound does not fit, and only until
   * the timeout.
   *
   * @throws RefusedException UNREACHABLE if none responds
   */
  public static RollbackSpace measure(
      Cluster cluster, VolumeRecord volume, int target, Duration timeout) {
    return measure(cluster, volume, target, timeout, false);
  }

  /** Always lists blocks, for a rollback that shares its pools with others. */
  public static RollbackSpace count(
      Cluster cluster, VolumeRecord volume, int target, Duration timeout) {
    return measure(cluster, volume, target, timeout, true);
  }

  private static RollbackSpace measure(
      Cluster cluster, VolumeRecord volume, int target, Duration timeout, boolean exact) {
    String failure = "no in-sync replica is reachable";
    for (Member member : volume.membership().members()) {
      if (member.inSync() && cluster.nodes().isReachable(member.node())) {
        try {
          Optional<ObservedReplica> replica =
              cluster.agents().inventory(member.node(), 0).replicas().stream()
                  .filter(it -> it.incarnation() == member.incarnation())
                  .findFirst();
          if (replica.isPresent()) {
            return measure(
                new Listing(
                    cluster,
                    member.node(),
                    volume.id(),
                    cluster.platform().nanos() + timeout.toNanos()),
                volume,
                target,
                replica.get(),
                exact);
          }
        } catch (AgentException failed) {
          failure = failed.getMessage();
        }
      }
    }
    throw new RefusedException(
        RefusedException.Kind.UNREACHABLE,
        "the space for the rollback cannot be measured: %s",
        failure);
  }

  private static RollbackSpace measure(
      Listing listing, VolumeRecord volume, int target, ObservedReplica replica, boolean exact)
      throws AgentException {
    long size = volume.spec().sizeBytes();
    int newest =
        volume.membership().snapshots().stream().mapToInt(Snapshot::number).max().orElse(target);
    Ledger ledger = listing.cluster.space().view().ledger();
    // The blocks are written again with the volume's present setting.
    long heldBytes =
        volume.spec().compression() == Compression.NONE
            ? replica.snapshotBytes()
            : replica.snapshotStoredBytes();
    RollbackSpace bound =
        new RollbackSpace(
            Math.min(heldBytes + ledger.shared(volume).bytes(), size),
            replica.storedBytes() + replica.snapshotStoredBytes());
    if (!exact && bound.shortage(ledger, volume).isEmpty()) {
      return bound;
    }
    long pinned = newest == target ? 0 : listing.bytes(newest, target).orElse(size);
    long trimmed = Math.max(0, listing.bytes(newest, 0).orElse(size) - replica.mappedBytes());
    return new RollbackSpace(Math.min(bound.growthBytes, pinned + trimmed), bound.presentBytes);
  }

  private record Listing(Cluster cluster, NodeId node, VolumeId volume, long endNanos) {
    /** Empty if the time runs out. */
    OptionalLong bytes(int snapshot, int base) throws AgentException {
      long blocks = 0;
      for (long from = 0; cluster.platform().nanos() - endNanos < 0; ) {
        ListBlocksReply page = cluster.agents().listBlocks(node, volume, snapshot, base, from);
        blocks += page.getRangesList().stream().mapToLong(BlockRange::getBlocks).sum();
        if (!page.hasNextBlock()) {
          return OptionalLong.of(blocks * Blocks.BLOCK_BYTES);
        }
        from = page.getNextBlock();
      }
      return OptionalLong.empty();
    }
  }

  /** See {@link RollbackJob#finalBytes}. */
  public long finalBytes() {
    return growthBytes == 0 ? 0 : presentBytes + growthBytes;
  }

  /** Why it does not fit; empty if it does. */
  public Optional<String> shortage(Ledger ledger, VolumeRecord volume) {
    return shortage(ledger, volume, _ -> growthBytes);
  }

  /** The same for a growth that differs between the volume's pools. */
  public static Optional<String> shortage(
      Ledger ledger, VolumeRecord volume, ToLongFunction<PoolId> growth) {
    for (Account account : accounts(ledger, volume)) {
      long growthBytes = growth.applyAsLong(account.id());
      long own =
          account.claims().stream()
              .filter(it -> it.volume().id().equals(volume.id()))
              .mapToLong(Claim::pendingBytes)
              .sum();
      long available =
          Math.max(
              0,
              account.freeAfter(Claim.Kind.RESTORE)
                  + own
                  - ledger.policy().floorBytes(account.pool()));
      if (growthBytes > available) {
        return Optional.of(
            "the rollback needs up to %s on node %s, which is %s more than its pool can spare"
                .formatted(
                    ByteSizes.roundedUp(growthBytes),
                    account.id(),
                    ByteSizes.roundedUp(growthBytes - available)));
      }
    }
    return Optional.empty();
  }

  /** Why an admitted job has to pause: its space is gone. */
  public static Optional<String> pauseReason(Ledger ledger, VolumeRecord volume) {
    return accounts(ledger, volume).stream()
        .filter(it -> it.pool().freeBytes() < ledger.policy().floorBytes(it.pool()) / 2)
        .filter(_ -> mayGrow(ledger, volume))
        .map(it ->
            "the pool of node %s is nearly full: add a disk, or delete volumes or snapshots"
                .formatted(it.id()))
        .findFirst();
  }

  /** A compressed volume can outgrow the size that it was admitted with. */
  private static boolean mayGrow(Ledger ledger, VolumeRecord volume) {
    long finalBytes = volume.rollbackJob().map(RollbackJob::finalBytes).orElse(0L);
    if (volume.spec().compression() == Compression.NONE) {
      return finalBytes > ledger.footprint(volume).bytes();
    }
    return finalBytes > 0;
  }

  private static List<Account> accounts(Ledger ledger, VolumeRecord volume) {
    return volume.membership().members().stream()
        .filter(Member::inSync)
        .flatMap(it -> ledger.live(it).stream())
        .filter(Account::isMeasured)
        .toList();
  }
}
