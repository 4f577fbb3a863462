package io.ashlar.protocol.io;

import io.ashlar.protocol.SharingNotice;
import io.ashlar.protocol.SyncCoverage;
import io.ashlar.protocol.peer.MemberLink;
import io.ashlar.protocol.state.CoordinatorContext;
import io.ashlar.wire.Message.Done;

/**
 * For each member, the version up to which it has confirmed that every write is durable (I23). A
 * confirmation ends with its connection and its epoch. Loop thread only.
 */
final class SyncedVersions {
  /** What one SYNC stands for once it has succeeded. */
  record Sent(MemberLink member, long connection, int epoch, long watermark, long streamed) {}

  private record Synced(Sent by, long version) {}

  private final CoordinatorContext context;
  private final WritePipeline writes;
  private final Synced[] bySlot = new Synced[Long.SIZE];

  SyncedVersions(CoordinatorContext context, WritePipeline writes) {
    this.context = context;
    this.writes = writes;
  }

  /** To be called when a SYNC is sent. */
  Sent sending(MemberLink member) {
    long streamed = writes.isStreaming(member) ? writes.lastVersion() : writes.watermark();
    return new Sent(member, member.connection(), context.epoch(), writes.watermark(), streamed);
  }

  /**
   * Records a successful SYNC.
   *
   * @return whether it covers the writes that were in flight, which only the replica can say
   */
  boolean confirmed(Sent sent, Done done) {
    MemberLink member = sent.member();
    boolean coversStream =
        SharingNotice.withoutWait(done.detail()) == SyncCoverage.EARLIER_WRITES
            && writes.appliedBy(member.bit(), sent.streamed() + 1);
    long version = coversStream ? sent.streamed() : sent.watermark();
    if (isCurrent(sent) && !covers(member, version)) {
      bySlot[member.slot()] = new Synced(sent, version);
    }
    return coversStream;
  }

  boolean covers(MemberLink member, long version) {
    Synced synced = bySlot[member.slot()];
    return synced != null
        && synced.by().member() == member
        && isCurrent(synced.by())
        && synced.version() >= version;
  }

  boolean isCurrent(Sent sent) {
    return sent.epoch() == context.epoch()
        && sent.member().connection() == sent.connection()
        && sent.member().usable(sent.epoch());
  }
}
