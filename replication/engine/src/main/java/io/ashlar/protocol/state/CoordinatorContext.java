package io.ashlar.protocol.state;

import io.ashlar.protocol.peer.Members;

/** The state that the components of one coordinator share. Loop thread only. */
public record CoordinatorContext(
    RecordClient record,
    Members members,
    CoordinatorStatus status,
    FenceDetector fence,
    ReplicaSets sets,
    AckPolicy policy,
    HealthMonitor monitor) {
  public static CoordinatorContext create(
      RecordClient record, Members members, CoordinatorStatus status) {
    FenceDetector fence = new FenceDetector(status, record);
    ReplicaSets sets = new ReplicaSets(status, record, members);
    AckPolicy policy = new AckPolicy(status, fence, sets, record, members);
    return new CoordinatorContext(
        record, members, status, fence, sets, policy, new HealthMonitor(status));
  }

  public long now() {
    return status.now();
  }

  /** The recorded epoch, which every request carries. */
  public int epoch() {
    return record.membership().epoch();
  }

  public long sizeBytes() {
    return record.current().sizeBytes();
  }
}
