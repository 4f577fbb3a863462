package io.ashlar.protocol.replica;

import static io.ashlar.model.Blocks.EXTENT_BLOCKS;

import io.ashlar.block.BlockKind;
import io.ashlar.block.BlockRun;
import io.ashlar.env.Link;
import io.ashlar.model.Address;
import io.ashlar.model.Blocks;
import io.ashlar.protocol.ReplicaEffects;
import io.ashlar.store.ReplicaStore;
import io.ashlar.store.ReplicaStore.Result;
import io.ashlar.wire.Message;
import io.ashlar.wire.Message.Done;
import io.ashlar.wire.Message.ExtentData;
import io.ashlar.wire.Message.Outcome;
import io.ashlar.wire.Message.Pull;
import io.ashlar.wire.Message.PullExtent;
import io.ashlar.wire.Message.PullHello;
import io.ashlar.wire.Message.Source;
import io.ashlar.wire.Message.Welcome;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Pulls one part of a delta into the target, with a window of requests per source. Any error of a
 * source fails the entire part and names that source; the coordinator retries without it. So data
 * from a source that restarted never counts as copied.
 *
 * <p>Blocks with a version of at least {@code liveFrom} came from the live stream and are kept. All
 * others are replaced with the source's. A corrupt block is requested from the other sources. If
 * none has it, it is stored as corrupt, unless the target has that version intact: one lost block
 * must not prevent a rebuild. Loop thread only.
 */
final class ExtentPuller {
  /** Requests in flight per source: few for the small parts of a throttled resync. */
  private static final int WINDOW_MIN = 4;

  private static final int WINDOW_MAX = 16;
  private static final int WINDOWS_PER_PART = 16;

  /** Backpressure from a disk that is slower than the sources: 8 MiB. */
  private static final int APPLYING_MAX = 32;

  /** Called once at the end; detail is the replica id of the source that failed, or 0. */
  interface Finished {
    void done(Outcome outcome, long detail);
  }

  private final ReplicaStatus status;
  private final ReplicaStore store;
  private final BlockIo blockIo;
  private final Pull pull;
  private final ReplicaEffects effects;
  private final Finished finished;
  private final List<Link<Message>> links = new ArrayList<>();
  private final List<SourceHandler> sources = new ArrayList<>();

  /** One entry for each request that a source may be sent. */
  private final Deque<SourceHandler> openSlots = new ArrayDeque<>();

  private int nextExtent;
  private int unfinished;

  /** Extents in flight in the store. */
  private int applying;

  private long requests;

  /** An extent and the sources tried for it. */
  private record ExtentRequest(long extent, Set<SourceHandler> tried) {
    /** The extent number without its snapshot prefix. */
    long inVolume() {
      return Address.block(extent * EXTENT_BLOCKS) / EXTENT_BLOCKS;
    }
  }

  /** By request id, so that a duplicate response cannot count for another extent. */
  private final Map<Long, ExtentRequest> inflight = new HashMap<>();

  private boolean ended;

  ExtentPuller(
      ReplicaStatus status,
      ReplicaStore store,
      BlockIo blockIo,
      Pull pull,
      ReplicaEffects effects,
      Finished finished) {
    this.status = status;
    this.store = store;
    this.blockIo = blockIo;
    this.pull = pull;
    this.effects = effects;
    this.finished = finished;
    this.unfinished = pull.extents().length;
  }

  void start() {
    if (unfinished == 0) {
      end(Outcome.OK, 0);
    } else if (pull.sources().isEmpty()) {
      end(Outcome.REFUSED, 0);
    } else {
      pull.sources().forEach(source -> sources.add(new SourceHandler(source)));
      sources.forEach(handler -> effects.connect(handler.source, handler));
    }
  }

  /** Stops without a response. */
  void abort(String reason) {
    if (!ended) {
      effects.log(status.meta().volume(), "event=pull_aborted reason=\"" + reason + "\"");
      close();
    }
  }

  private void close() {
    ended = true;
    links.forEach(Link::close);
    links.clear();
  }

  private void end(Outcome outcome, long detail) {
    if (!ended) {
      close();
      finished.done(outcome, detail);
    }
  }

  private final class SourceHandler implements Link.Handler<Message> {
    private final Source source;

    /** Requests that await the source's handshake. */
    private final Deque<ExtentRequest> waiting = new ArrayDeque<>();

    /** Null until the handshake succeeds. */
    private Link<Message> link;

    SourceHandler(Source source) {
      this.source = source;
    }

    @Override
    public void opened(Link<Message> opened) {
      if (ended) {
        opened.close();
        return;
      }
      links.add(opened);
      opened.send(
          new PullHello(
              ++requests,
              status.cluster(),
              status.meta().volume(),
              source.replica(),
              source.incarnation(),
              pull.epoch(),
              pull.attempt()));
    }

    @Override
    public void received(Link<Message> from, Message message) {
      if (ended) {
        message.discard();
        return;
      }
      switch (message) {
        case Welcome welcome -> welcomed(from, welcome);
        case ExtentData data -> arrived(data);
        case Done done -> end(done.outcome(), source.replica());
        default -> {
          message.discard();
          end(Outcome.REFUSED, source.replica());
        }
      }
    }

    @Override
    public void closed(Link<Message> closed, String reason) {
      end(Outcome.REFUSED, source.replica());
    }

    private void welcomed(Link<Message> from, Welcome welcome) {
      boolean trusted = welcome.clean() && welcome.whole() && welcome.startId() == source.startId();
      if (!trusted) {
        end(Outcome.REFUSED, source.replica());
        return;
      }
      link = from;
      while (!waiting.isEmpty()) {
        send(waiting.poll()); // only once, even after a duplicate WELCOME
      }
      int window = Math.clamp(pull.extents().length / WINDOWS_PER_PART, WINDOW_MIN, WINDOW_MAX);
      for (int i = 0; i < window; i++) {
        openSlots.add(this);
      }
      requestMore();
    }

    private void send(ExtentRequest request) {
      if (link == null) {
        waiting.add(request);
        return;
      }
      request.tried.add(this);
      inflight.put(++requests, request);
      link.send(new PullExtent(requests, status.promise(), pull.attempt(), request.extent));
    }

    private void arrived(ExtentData data) {
      boolean expected = data.attempt() == pull.attempt() && data.startId() == source.startId();
      if (!expected || data.run().hasUnknown()) {
        data.discard();
        end(Outcome.REFUSED, source.replica());
        return;
      }
      ExtentRequest request = inflight.remove(data.request());
      if (request == null) {
        data.discard();
        return;
      }
      openSlots.add(this);
      requestMore();
      apply(this, request, data);
    }
  }

  private void requestMore() {
    while (!ended
        && nextExtent < pull.extents().length
        && applying < APPLYING_MAX
        && !openSlots.isEmpty()) {
      openSlots.poll().send(new ExtentRequest(pull.extents()[nextExtent++], new HashSet<>()));
    }
  }

  /** Snapshot data goes into the volume; the target takes the snapshot once it has all of it. */
  private void apply(SourceHandler from, ExtentRequest request, ExtentData data) {
    BlockRun run = data.run().at(Address.block(data.run().firstBlock()));
    boolean corrupt = run.has(BlockKind.CORRUPT);
    Runnable endApply = blockIo.applyStarted();
    applying++;
    store.replace(
        run,
        pull.liveFrom(),
        result -> {
          applying--;
          if (result == Result.OK) {
            requestMore();
            raise(request, data.extentVersion(), corrupt, endApply);
          } else if (result == Result.NO_SPACE && applying > 0 && !ended) {
            // The other applies reserved more than they will use, so a retry may fit.
            endApply.run();
            from.send(request);
          } else {
            if (result == Result.NO_SPACE && !ended) {
              unmapStaleBlocks();
            }
            endApply.run();
            end(BlockIo.outcome(result), 0);
          }
        });
  }

  /**
   * Unmaps the stale blocks of this part, which the next attempt pulls again. On a full disk they
   * would otherwise block their own replacement forever.
   */
  private void unmapStaleBlocks() {
    long end = Blocks.blocksIn(status.meta().sizeBytes());
    for (long extent : pull.extents()) {
      long first = Address.block(extent * EXTENT_BLOCKS);
      int count = (int) Math.max(0, Math.min(EXTENT_BLOCKS, end - first));
      BlockKind[] kinds = new BlockKind[count];
      Arrays.fill(kinds, BlockKind.UNMAPPED);
      BlockRun nothing = new BlockRun(first, kinds, new long[count], new int[count], null);
      Runnable endApply = blockIo.applyStarted();
      store.replace(nothing, pull.liveFrom(), result -> endApply.run());
    }
  }

  private void raise(ExtentRequest request, long version, boolean corrupt, Runnable endApply) {
    store.raiseExtents(
        new long[] {request.inVolume()},
        new long[] {version},
        result -> {
          endApply.run();
          if (result != Result.OK) {
            end(BlockIo.outcome(result), 0);
          } else if (!corrupt || !tryAnotherSource(request)) {
            finished();
          }
        });
  }

  /** Retries a corrupt extent on another source. False if all were tried. */
  private boolean tryAnotherSource(ExtentRequest request) {
    Optional<SourceHandler> next =
        sources.stream().filter(source -> !request.tried.contains(source)).findFirst();
    if (next.isEmpty()) {
      effects.log(
          status.meta().volume(),
          "event=block_lost snapshot=%s extent=%s reason=\"no source has it intact\""
              .formatted(Address.snapshot(request.extent * EXTENT_BLOCKS), request.inVolume()));
    } else if (!ended) {
      next.get().send(request);
    }
    return next.isPresent();
  }

  private void finished() {
    unfinished--;
    if (unfinished == 0) {
      end(Outcome.OK, 0);
    }
  }
}
