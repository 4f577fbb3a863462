package io.ashlar.protocol.io;

import io.ashlar.protocol.peer.MemberLink;
import io.ashlar.protocol.state.CoordinatorContext;

/**
 * For each member, the version up to which it has confirmed that every write is durable (I23). A
 * confirmation ends with its connection and its epoch. Loop thread only.
 */
final class SyncedVersions {
  /** What one SYNC or durable write stands for once it has succeeded. */
  record Sent(MemberLink member, long connection, int epoch, long watermark, long streamed) {}

  private record Synced(Sent by, long version) {}

  private final CoordinatorContext context;

  private final Synced[] bySlot = new Synced[Long.SIZE];

  SyncedVersions(CoordinatorContext context) {
    this.context = context;
  }

  /**
   * To be called when the request is sent.
   *
   * @param streamed the last version that the connection has carried
   */
  Sent sending(MemberLink member, long watermark, long streamed) {
    return new Sent(member, member.connection(), context.epoch(), watermark, streamed);
  }

  /**
   * Records a successful sync.
   *
   * @param coversStream whether the member has applied the writes that were in flight, and says
   *     that the sync waited for them
   */
  void confirmed(Sent sent, boolean coversStream) {
    MemberLink member = sent.member();
    long version = coversStream ? sent.streamed() : sent.watermark();
    if (isCurrent(sent) && !covers(member, version)) {
      bySlot[member.slot()] = new Synced(sent, version);
    }
  }

  boolean covers(MemberLink member, long version) {
    Synced synced = bySlot[member.slot()];
    return synced != null
        && synced.by().member() == member
        && isCurrent(synced.by())
        && synced.version() >= version;
  }

  private boolean isCurrent(Sent sent) {
    return sent.epoch() == context.epoch()
        && sent.member().connection() == sent.connection()
        && sent.member().usable(sent.epoch());
  }
}
