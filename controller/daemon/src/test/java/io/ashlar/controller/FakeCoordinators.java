package io.ashlar.controller;

import io.ashlar.control.v1.CompareAndSetRequest;
import io.ashlar.control.v1.CoordinatorRef;
import io.ashlar.control.v1.GetVolumeRequest;
import io.ashlar.control.v1.Membership;
import io.ashlar.control.v1.ReplicaState;
import io.ashlar.control.v1.Snapshot;
import io.ashlar.control.v1.VolumeView;
import io.grpc.Status;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;

/**
 * The coordinators of a fake node, as far as the record shows them: they open, take snapshots and
 * close by the same compare-and-sets as real ones, and the controller judges these.
 */
final class FakeCoordinators {
  private static final AtomicLong INSTANCES = new AtomicLong(1000);

  private final FakeNode node;
  private final Map<String, CoordinatorRef> open = new ConcurrentHashMap<>();

  FakeCoordinators(FakeNode node) {
    this.node = node;
  }

  /** Nothing if one is open. One that was fenced has ended, as a real one does. */
  synchronized void open(String volume) {
    VolumeView view = node.volumes().get(GetVolumeRequest.newBuilder().setVolumeId(volume).build());
    if (view.getMembership().getCoordinator().equals(open.get(volume))) {
      return;
    }
    CoordinatorRef self =
        CoordinatorRef.newBuilder()
            .setNodeId(node.id())
            .setStateDirId(node.stateDirId())
            .setInstance(INSTANCES.incrementAndGet())
            .build();
    change(volume, self, old -> old.setCoordinator(self).setEpoch(old.getEpoch() + 1));
    open.put(volume, self);
  }

  synchronized void close(String volume) {
    CoordinatorRef self = open.remove(volume);
    if (self != null) {
      change(volume, self, old -> old.clearCoordinator().setEpoch(old.getEpoch() + 1));
    }
  }

  synchronized void rollBack(String volume) {
    open(volume);
    change(volume, open.get(volume), old -> old.clearRollback().clearRollbackUnstarted());
    close(volume);
  }

  /** It ends without a word: the record still names it. */
  synchronized void crash(String volume) {
    open.remove(volume);
  }

  synchronized void take(String volume, long instance, int number) {
    CoordinatorRef self = open.get(volume);
    if (self == null || self.getInstance() != instance) {
      throw Status.FAILED_PRECONDITION.withDescription("it is not here").asRuntimeException();
    }
    change(
        volume,
        self,
        old -> {
          boolean there = old.getSnapshotsList().stream().anyMatch(it -> it.getNumber() == number);
          return there
              ? old
              : old.addSnapshots(Snapshot.newBuilder().setNumber(number).setVersion(number));
        });
  }

  synchronized void takeUnasked(String volume, int number) {
    take(volume, open.get(volume).getInstance(), number);
  }

  synchronized void outdate(String volume, String nodeId) {
    change(
        volume,
        open.get(volume),
        old -> {
          old.getMembersBuilderList().stream()
              .filter(member -> member.getNodeId().equals(nodeId))
              .forEach(member -> member.setState(ReplicaState.OUTDATED));
          return old.setEpoch(old.getEpoch() + 1);
        });
  }

  /** Again after every lost race, as a coordinator does. */
  private void change(
      String volume, CoordinatorRef self, UnaryOperator<Membership.Builder> change) {
    boolean swapped = false;
    while (!swapped) {
      VolumeView now =
          node.volumes().get(GetVolumeRequest.newBuilder().setVolumeId(volume).build());
      swapped =
          node.compareAndSet(
                  CompareAndSetRequest.newBuilder()
                      .setVolumeId(volume)
                      .setExpectedRevision(now.getRevision())
                      .setCaller(self)
                      .setMembership(change.apply(now.getMembership().toBuilder()))
                      .build())
              .getSwapped();
    }
  }
}
