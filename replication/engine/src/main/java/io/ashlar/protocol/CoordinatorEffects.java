package io.ashlar.protocol;

import io.ashlar.block.BlockRequest;
import io.ashlar.block.Payload;
import io.ashlar.budget.BulkBudget;
import io.ashlar.env.Link;
import io.ashlar.env.RecordStore;
import io.ashlar.model.Member;
import io.ashlar.model.Membership;
import io.ashlar.model.VolumeId;
import io.ashlar.model.VolumeView;
import io.ashlar.protocol.machine.CoordinatorMachine;
import io.ashlar.wire.Message;
import java.util.List;

/**
 * The side effects of a {@link CoordinatorMachine}. Implementations never call back synchronously.
 * Loop thread only.
 */
public interface CoordinatorEffects {
  /** The time, for inputs that come from links and record operations. */
  long now();

  void compareAndSet(long expectedRevision, Membership next, RecordStore.Callback done);

  void readRecord(RecordStore.Callback done);

  /** Opens a link to a member's replica. */
  void connect(Member member, Link.Handler<Message> handler);

  /** {@link io.ashlar.env.Workers#run}. */
  void offload(Object owner, List<Runnable> tasks, Runnable done);

  /** Completes a front-end request. Takes ownership of the payload. */
  void complete(BlockRequest request, BlockRequest.Status status, Payload data);

  /** The coordinator has closed or was fenced. This is the last call. */
  void closed(String reason);

  /** The coordinator serves for the first time: the front-end may start. */
  void serving(VolumeView view);

  /** Logs one line. */
  void log(VolumeId volume, String event);

  /** A record operation has ended, and the record is known. The callee may call the machine. */
  default void recordChanged() {}

  /** The coordinator has work again after {@link CoordinatorMachine#suspendTicks}. */
  default void resumeTicks() {}

  /** {@link io.ashlar.env.Timers#stalledNanos} of the coordinator's loop. */
  default long stalledNanos(long windowNanos) {
    return 0;
  }

  /** That of the volume's replica on this node, if it has one. */
  default BulkBudget bulkBudget() {
    return BulkBudget.NONE;
  }

  /** Whether this node's daemon is about to stop. */
  default boolean isNodeStopping() {
    return false;
  }
}
