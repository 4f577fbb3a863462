package io.ashlar.protocol.replica;

import io.ashlar.model.ReplicaMeta;
import io.ashlar.model.Version;
import io.ashlar.protocol.ReplicaEffects;
import io.ashlar.protocol.ReplicaSession;
import io.ashlar.store.ReplicaStore;
import io.ashlar.wire.Message;
import io.ashlar.wire.Message.Outcome;
import io.ashlar.wire.Message.Release;

/**
 * Detects power loss with a dirty flag: while a replica may have unsynced writes, its metadata
 * names the current boot. A replica that finds another boot there is durably marked unclean before
 * it accepts a connection. Loop thread only.
 */
public final class RunMarker {

  private final ReplicaStatus status;
  private final ReplicaStore store;
  private final MetaWriter metaWriter;
  private final BlockIo blockIo;
  private final ReplicaEffects effects;

  public RunMarker(
      ReplicaStatus status,
      ReplicaStore store,
      MetaWriter metaWriter,
      BlockIo blockIo,
      ReplicaEffects effects) {
    this.status = status;
    this.store = store;
    this.metaWriter = metaWriter;
    this.blockIo = blockIo;
    this.effects = effects;
  }

  public void recover() {
    ReplicaMeta meta = store.meta();
    boolean survived = meta.closed() || meta.isParked() || meta.runningOn().equals(status.host());
    status.setClean(survived && !meta.unclean());
    status.setTailUnverified(
        status.clean() && !meta.closed() && !meta.isParked() && store.lacksTailMarks());
    if (meta.isParked()) {
      metaWriter.change(old -> old.running(status.host()), status::markReady);
      return;
    }
    if (survived || meta.unclean()) {
      if (store.isSettled()) {
        status.markReady();
      } else {
        metaWriter.change(old -> old, status::markReady);
      }
      return;
    }
    effects.log(
        meta.volume(), "event=unclean replica=" + meta.replica() + " ran_on=" + meta.runningOn());
    metaWriter.change(old -> old.withUnclean(true), status::markReady);
  }

  /** Syncs and clears the marker until the next process starts. An unverified tail keeps it. */
  public void park(Runnable done) {
    blockIo.afterApplied(() ->
        store.sync(result -> {
          if (result == ReplicaStore.Result.OK && !status.tailUnverified()) {
            metaWriter.changeIfPossible(ReplicaMeta::parked, done);
          } else {
            done.run();
          }
        }));
  }

  /** Acknowledges a RELEASE. If it closes the volume, first syncs and clears the marker. */
  public void release(ReplicaSession session, Release release) {
    blockIo.noteWatermark(release.watermark());
    if (!release.close() || !status.isTrusted()) {
      session.done(release.request(), Outcome.OK, 0);
      return;
    }
    blockIo.afterApplied(() ->
        store.sync(result -> {
          if (result != ReplicaStore.Result.OK) {
            session.done(release.request(), Outcome.FAILED, 0);
            return;
          }
          long mark = blockIo.watermark();
          blockIo.noteDurable(mark);
          metaWriter.change(
              old -> old.closedAt(mark, mark),
              () -> session.done(release.request(), Outcome.OK, 0));
        }));
  }

  /** Makes this replica authoritative after all replicas lost power. */
  public void markClean(ReplicaSession session, Message.MarkClean mark) {
    long begin = Version.of(mark.epoch(), 0);
    blockIo.afterApplied(() ->
        store.sync(result -> {
          if (result != ReplicaStore.Result.OK || !status.complete()) {
            session.done(mark.request(), Outcome.FAILED, 0);
            return;
          }
          metaWriter.change(
              old -> old.withUnclean(false).withProgress(begin, begin).running(status.host()),
              () -> {
                status.setClean(true);
                blockIo.noteWatermark(begin);
                blockIo.noteDurable(begin);
                session.done(mark.request(), Outcome.OK, 0);
              });
        }));
  }
}
