package io.ashlar.protocol.peer;

import io.ashlar.model.ReplicaVersions;
import io.ashlar.model.Version;
import io.ashlar.model.VolumeView;
import io.ashlar.wire.FlushNotice;
import io.ashlar.wire.Message;
import io.ashlar.wire.Message.Done;
import java.util.function.LongSupplier;

/**
 * Tells one member which flushes were acknowledged, and learns what it was told before. A replica
 * cannot know that from its own syncs, which another member may have missed (I41). Loop thread
 * only.
 */
final class FlushNotices {
  private long connection = -1;
  private long told;
  private long sentAt;

  /**
   * The first notice on a connection precedes every SEAL, and so does its response.
   *
   * @param flushed none if the member is only to be asked
   * @param intervalNanos between two notices of a growing version
   */
  void sendIfDue(
      MemberLink member,
      LongSupplier requestIds,
      VolumeView record,
      long flushed,
      long intervalNanos,
      long now) {
    boolean first = connection != member.connection();
    if (first) {
      connection = member.connection();
      told = Version.NONE;
    }
    boolean hasNews =
        flushed > told
            && (told <= ReplicaVersions.NOTHING_FLUSHED || now - sentAt >= intervalNanos);
    if (!first && !hasNews) {
      return;
    }
    told = flushed;
    sentAt = now;
    member.send(
        new FlushNotice(
            requestIds.getAsLong(), record.membership().epoch(), flushed, record.sizeBytes()),
        new ResponseHandler() {
          @Override
          public void onResponse(Message response, long at) {
            if (response instanceof Done done) {
              member.health().reportedFlushed(done.detail());
            }
          }

          @Override
          public void onDisconnect() {}
        },
        now);
  }
}
