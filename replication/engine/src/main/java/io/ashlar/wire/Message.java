package io.ashlar.wire;

import io.ashlar.block.BlockRun;
import io.ashlar.block.TailEntry;
import io.ashlar.model.CoordinatorRef;
import io.ashlar.model.NodeId;
import io.ashlar.model.Snapshot;
import io.ashlar.model.View;
import io.ashlar.model.VolumeId;
import java.util.List;
import java.util.Optional;

/**
 * A message of the replication protocol. The holder of a message with a {@link BlockRun} owns one
 * reference to its payload, and sending the message transfers that reference.
 *
 * <p>{@code request} matches a response to its request, and is unique on its connection. {@code
 * epoch} is the sender's epoch. Fencing compares epochs, and ordering compares versions.
 */
public interface Message {

  /** The request's number, which its response repeats. */
  long request();

  /** The node that the sender claims to be; empty if the message names none. */
  default Optional<NodeId> speaker() {
    return Optional.empty();
  }

  /** Releases the payload of a message that will not be handled. */
  default void discard() {}

  /**
   * A request to a replica under an epoch. The replica responds with {@link Fenced} unless it has
   * promised that epoch.
   */
  sealed interface Ordered extends Message {
    int epoch();
  }

  // ---- snapshots

  /**
   * Makes the replica keep exactly these snapshots, oldest first. A new one holds every write up to
   * its version, including those that arrive after this message. The response is {@link Done}, with
   * REFUSED if the replica lacks a snapshot that is older than one it has.
   */
  record KeepSnapshots(long request, int epoch, long watermark, List<Snapshot> snapshots)
      implements Ordered {}

  // ---- opening a connection

  /**
   * A coordinator's first message on a connection, which identifies it and the replica that it
   * wants.
   */
  record Hello(
      long request,
      long cluster,
      VolumeId volume,
      long replica,
      long incarnation,
      CoordinatorRef from,
      long connection,
      long features)
      implements Message {
    @Override
    public Optional<NodeId> speaker() {
      return Optional.of(from.node());
    }
  }

  /**
   * The replica's response to {@link Hello}.
   *
   * @param startId random for each start of the replica's process
   * @param whole whether no resync attempt is pending on it; otherwise {@code attempt} is that
   *     attempt's id
   * @param highest the highest version that it holds. A coordinator that saw it apply a higher one
   *     knows that its log was truncated
   */
  record Welcome(
      long request,
      int promise,
      long startId,
      boolean clean,
      boolean whole,
      long attempt,
      long highest,
      long features)
      implements Message {
    /** The feature bit for {@link WriteMode#DURABLE} and {@link SyncProbe}. */
    public static final long DURABLE_WRITES = 1;
  }

  /** Refuses the peer and ends the connection. The reason is for the operator. */
  record Refused(long request, String reason) implements Message {}

  // ---- epochs and leases

  /** Asks for a durable promise to refuse lower epochs. */
  record Seal(long request, int epoch, View view, Optional<CoordinatorRef> holder, boolean wantTail)
      implements Message {
    @Override
    public Optional<NodeId> speaker() {
      return holder.map(CoordinatorRef::node);
    }
  }

  /** The promise is durable. The tail is everything above the watermark, if it was asked for. */
  record Sealed(
      long request,
      int epoch,
      long startId,
      boolean clean,
      boolean whole,
      long attempt,
      long watermark,
      long durableVersion,
      long mappedBlocks,
      List<TailEntry> tail)
      implements Message {}

  /** The promise must wait for an old lease to expire. The sender retries after this time. */
  record Pending(long request, int epoch, long afterNanos) implements Message {}

  /** Refused: this replica has promised {@code promise}, which is not the sender's epoch. */
  record Fenced(long request, int promise) implements Message {}

  /**
   * A heartbeat, which renews the lease, carries the watermark and requests space credit.
   *
   * @param attemptOpen whether a resync is in progress, so that tombstones must be kept
   * @param leaseNanos how long the sender relies on the lease, from sending this message
   */
  record Renew(long request, int epoch, long watermark, boolean attemptOpen, long leaseNanos)
      implements Ordered {}

  /** Ends the lease; with {@code close} the replica first syncs and marks itself closed. */
  record Release(long request, int epoch, long watermark, boolean close) implements Ordered {}

  // ---- data

  /** How {@link Write} treats what is there. Codes are sent: append only. */
  enum WriteMode {
    /** Live writes and convergence: only where the version is higher. */
    IF_NEWER(0),
    /** Unconditionally, for convergence over a corrupt block that was never acknowledged. */
    EXACT(1),
    /** Only where the version is equal and the stored bytes fail their check. */
    REPAIR(2),
    /** Like IF_NEWER, but the replica syncs before it responds. */
    DURABLE(3);

    private final int code;

    WriteMode(int code) {
      this.code = code;
    }

    int code() {
      return code;
    }
  }

  /** Blocks to apply. */
  record Write(long request, int epoch, long watermark, WriteMode mode, BlockRun run)
      implements Ordered {
    @Override
    public void discard() {
      run.release();
    }
  }

  /** A trim or zero of a range, with one version. */
  record WriteRange(
      long request, int epoch, long watermark, long firstBlock, long blocks, long version)
      implements Ordered {}

  /** Requests blocks as they are stored. */
  record Read(long request, int epoch, long firstBlock, int count) implements Ordered {}

  /** The blocks asked for. */
  record Data(long request, BlockRun run) implements Message {
    @Override
    public void discard() {
      run.release();
    }
  }

  /** Makes everything applied so far durable. */
  record Sync(long request, int epoch, long watermark) implements Ordered {}

  /** The outcome of a request. The codes are part of the wire format: append only. */
  enum Outcome {
    OK(0),
    /** The disk has failed, and the replica serves no further request. */
    FAILED(1),
    /**
     * The pool is full. Only a resync target reports this, because other writes need credit first.
     */
    NO_SPACE(2),
    /** The message does not fit the replica's state (wrong attempt, not a target ...). */
    REFUSED(3);

    private final int code;

    Outcome(int code) {
      this.code = code;
    }

    int code() {
      return code;
    }
  }

  /**
   * The response to a request that returns no data.
   *
   * @param granted the total credit, in blocks, that this connection has been granted
   * @param detail depends on the request; 0 if it has none
   */
  record Done(long request, Outcome outcome, long granted, long detail) implements Message {}

  // ---- resync, coordinator to target

  /**
   * The attempt is open.
   *
   * @param base blocks with higher versions may be wrong
   * @param fresh the first and last extent of each range whose disk was lost, so that every block
   *     may be wrong; ascending
   */
  record Begun(long request, long base, long[] fresh) implements Message {}

  /** Where a target may pull from. */
  record Source(long replica, long incarnation, String node, long startId) {}

  /** Makes the target sync, and store the drained version as its durable version after the join. */
  record PrepareJoin(long request, int epoch, long attempt, long drained) implements Ordered {}

  /** The join is recorded and sealed: the target clears its {@code incomplete}. */
  record FinishJoin(long request, int epoch, long attempt) implements Ordered {}

  // ---- after a power loss of all

  /**
   * After a power loss of all replicas, makes this one authoritative: it syncs and marks itself
   * clean. The watermark restarts with the epoch, because writes below the old one may be lost.
   */
  record MarkClean(long request, int epoch) implements Ordered {}

  // ---- resync, target to source

  /** First message of a resync target on a connection to a source. */
  record PullHello(
      long request,
      long cluster,
      VolumeId volume,
      long replica,
      long incarnation,
      int epoch,
      long attempt)
      implements Message {}
}
