package io.ashlar.protocol.replica;

import static io.ashlar.model.Blocks.EXTENT_BLOCKS;
import static io.ashlar.protocol.replica.ViewDigest.mix;

import io.ashlar.block.BlockKind;
import io.ashlar.block.BlockRun;
import io.ashlar.model.Address;
import io.ashlar.model.Blocks;
import io.ashlar.model.ReplicaMeta;
import io.ashlar.model.Snapshot;
import io.ashlar.model.Version;
import io.ashlar.protocol.ReplicaSession;
import io.ashlar.protocol.ResyncBudget;
import io.ashlar.store.ReplicaStore;
import io.ashlar.store.ReplicaStore.Result;
import io.ashlar.wire.Message.Digest;
import io.ashlar.wire.Message.Digests;
import io.ashlar.wire.Message.ExtentData;
import io.ashlar.wire.Message.Extents;
import io.ashlar.wire.Message.ListExtents;
import io.ashlar.wire.Message.Outcome;
import io.ashlar.wire.Message.PullExtent;
import io.ashlar.wire.internal.Sweep;

/**
 * The read-only requests of a resync: lists changed extents (I14), computes digests and serves
 * data. Targets list and digest too, but only a trusted replica serves data. Loop thread only.
 */
public final class ResyncSource {
  private static final int EXTENTS_PER_RESPONSE = 4096;

  private final ReplicaStatus status;
  private final ReplicaStore store;
  private final BlockIo blockIo;
  private final ResyncBudget.Ticket ticket;

  public ResyncSource(
      ReplicaStatus status, ReplicaStore store, BlockIo blockIo, ResyncBudget.Ticket ticket) {
    this.status = status;
    this.store = store;
    this.blockIo = blockIo;
    this.ticket = ticket;
  }

  public void listExtents(ReplicaSession session, ListExtents list) {
    store.extentsAbove(
        list.aboveVersion(),
        list.fromExtent(),
        EXTENTS_PER_RESPONSE,
        (result, found) -> {
          if (result == Result.OK) {
            long[] extents = found.extents();
            long next =
                extents.length < EXTENTS_PER_RESPONSE ? -1 : extents[extents.length - 1] + 1;
            session.send(new Extents(list.request(), extents, next));
          } else {
            session.done(list.request(), Outcome.FAILED, 0);
          }
        });
  }

  public void listChanges(ReplicaSession session, Sweep.ListChanges list) {
    long above = list.aboveVersion();
    store.changes(
        above,
        list.fromExtent(),
        (result, page) -> {
          if (result != Result.OK || !store.isComplete()) {
            session.done(list.request(), Outcome.FAILED, 0);
            return;
          }
          long beyond = store.blocksNearChanges(above, page.end());
          long mapped = store.mappedBlocks();
          Sweep.Sizes sizes =
              new Sweep.Sizes(
                  mapped + store.snapshotBlocks(),
                  mapped == 0
                      ? Blocks.BLOCK_BYTES
                      : Math.min(Blocks.BLOCK_BYTES, store.storedBytes() / mapped),
                  store.blocksNearChanges(above, list.fromExtent()) - beyond,
                  beyond);
          session.send(new Sweep.Changes(list.request(), store.highestVersion(), page, sizes));
        });
  }

  /** Describes an extent once all earlier requests are applied. */
  public void describe(ReplicaSession session, Sweep.Describe describe) {
    int settled = settledSnapshot(describe.appliedBelow());
    blockIo.afterEarlier(
        () ->
            store.layers(
                describe.extent(),
                describe.sinceVersion(),
                (result, layers) -> {
                  if (result != Result.OK || layers.hasLostBlocks()) {
                    session.done(describe.request(), Outcome.FAILED, 0);
                  } else {
                    session.send(
                        new Sweep.Described(
                            describe.request(), store.highestVersion(), settled, layers));
                  }
                }));
  }

  public void locate(ReplicaSession session, Sweep.Locate locate) {
    long first = locate.extent() * EXTENT_BLOCKS;
    if (blocksIn(first) == 0) {
      session.done(locate.request(), Outcome.REFUSED, 0);
      return;
    }
    store.positions(
        first,
        (result, positions) -> {
          if (result == Result.OK) {
            session.send(
                new Sweep.Located(
                    locate.request(),
                    store.bulkBudget().cachedExtents(),
                    positions.only(locate.mask())));
          } else {
            session.done(locate.request(), Outcome.FAILED, 0);
          }
        });
  }

  public void compare(ReplicaSession session, Sweep.Compare compare) {
    new DigestScan(store, session, compare).start();
  }

  /** After a reconnect, a snapshot is announced before the writes that it contains are resent. */
  private int settledSnapshot(long appliedBelow) {
    long received =
        Math.max(appliedBelow - 1, Math.max(blockIo.watermark(), blockIo.highestReceived()));
    return store.snapshots().reversed().stream()
        .filter(it -> it.version() <= received)
        .findFirst()
        .map(Snapshot::number)
        .orElse(0);
  }

  /** Computes digests once all earlier requests are applied. */
  public void digest(ReplicaSession session, Digest digest) {
    blockIo.afterEarlier(() -> digestFrom(session, digest, 0, new long[digest.extents().length]));
  }

  private void digestFrom(ReplicaSession session, Digest digest, int from, long[] digests) {
    int index = from;
    while (index < digests.length && blocksIn(digest.extents()[index] * EXTENT_BLOCKS) == 0) {
      index++;
    }
    if (index == digests.length) {
      ticket.keepAlive();
      session.send(new Digests(digest.request(), digests));
      return;
    }
    int next = index;
    long first = digest.extents()[index] * EXTENT_BLOCKS;
    store.peek(
        first,
        blocksIn(first),
        (result, run) -> {
          if (result == Result.OK) {
            digests[next] = digestOf(run);
            digestFrom(session, digest, next + 1, digests);
          } else {
            session.done(digest.request(), Outcome.FAILED, 0);
          }
        });
  }

  private static long digestOf(BlockRun run) {
    long hash = 0;
    for (int i = 0; i < run.count(); i++) {
      if (run.kinds()[i] == BlockKind.DATA) {
        hash = mix(hash + i + 1);
        hash = mix(hash ^ run.versions()[i]);
        hash = mix(hash ^ run.crcs()[i]);
      }
    }
    return hash;
  }

  /** Serves one extent to a target. An untrusted replica refuses. */
  public void serveExtent(ReplicaSession session, PullExtent pull, boolean trusted) {
    long first = pull.extent() * EXTENT_BLOCKS;
    int count = blocksIn(first);
    if (!trusted || count == 0 || !blockIo.hasSnapshot(first)) {
      session.done(pull.request(), Outcome.REFUSED, 0);
      return;
    }
    store.read(
        first,
        count,
        session.owner(),
        (result, run) -> {
          if (result == Result.OK) {
            sendExtent(session, pull, run);
          } else {
            session.done(pull.request(), Outcome.FAILED, 0);
          }
        });
  }

  /** The extent version is read after the blocks, so that it is at least as high as theirs. */
  private void sendExtent(ReplicaSession session, PullExtent pull, BlockRun run) {
    long extent = Address.block(run.firstBlock()) / EXTENT_BLOCKS;
    store.extentsAbove(
        Version.NONE,
        extent,
        1,
        (result, found) -> {
          if (result != Result.OK) {
            run.release();
            session.done(pull.request(), Outcome.FAILED, 0);
            return;
          }
          boolean known = found.extents().length > 0 && found.extents()[0] == extent;
          long version = known ? found.versions()[0] : Version.NONE;
          session.send(
              new ExtentData(pull.request(), pull.attempt(), status.startId(), version, run));
        });
  }

  private int blocksIn(long firstBlock) {
    ReplicaMeta meta = status.meta();
    long end = Blocks.blocksIn(meta.sizeBytes());
    return (int) Math.max(0, Math.min(EXTENT_BLOCKS, end - Address.block(firstBlock)));
  }
}
