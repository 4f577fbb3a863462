package io.ashlar.protocol.resync;

import io.ashlar.model.Blocks;
import io.ashlar.model.ChangedExtents;
import io.ashlar.model.NodeId;
import io.ashlar.model.ReadRouting;
import io.ashlar.model.ResyncMarks;
import io.ashlar.model.Version;
import io.ashlar.protocol.ResyncBudget;
import io.ashlar.protocol.ResyncHint;
import io.ashlar.protocol.io.WritePipeline;
import io.ashlar.protocol.peer.MemberLink;
import io.ashlar.protocol.state.CoordinatorContext;
import io.ashlar.wire.Message;
import io.ashlar.wire.Message.Outcome;
import io.ashlar.wire.Sweep;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * The coordinator's side of a sweep: grants parts at the throttle's pace, and confirms the progress
 * that the target may store. Loop thread only.
 */
final class SweepDriver {
  private final CoordinatorContext context;
  private final WritePipeline writes;
  private final ResyncThrottle throttle;
  private final StepRequests requests;
  private final Consumer<String> abort;
  private final MemberLink target;
  private final long attempt;
  private final long liveFrom;
  private Sweep.Advanced last = new Sweep.Advanced(0, 0, 0, 0, 0);
  private ResyncMarks.Mark confirmed = new ResyncMarks.Mark(0, Version.NONE);
  private long sentAt;

  SweepDriver(
      CoordinatorContext context,
      WritePipeline writes,
      ResyncThrottle throttle,
      StepRequests requests,
      Consumer<String> abort,
      MemberLink target,
      long attempt,
      long liveFrom) {
    this.context = context;
    this.writes = writes;
    this.throttle = throttle;
    this.requests = requests;
    this.abort = abort;
    this.target = target;
    this.attempt = attempt;
    this.liveFrom = liveFrom;
  }

  /** The target's latest report. */
  Sweep.Advanced last() {
    return last;
  }

  /** Returns true once the target has copied everything. */
  boolean advance() {
    if (requests.isPending()) {
      if (context.now() - sentAt > ResyncBudget.PULL_NANOS_MAX) {
        abort.accept("the target stopped reporting progress");
      }
      return false;
    }
    if (last.cursor() == ChangedExtents.END) {
      return true;
    }
    int extents = throttle.nextPart(context.now());
    List<Message.Source> sources = extents == 0 ? List.of() : sources();
    if (!sources.isEmpty() && target.usable(context.epoch())) {
      grant(extents, sources);
    }
    return false;
  }

  private List<Message.Source> sources() {
    List<Message.Source> sources = new ArrayList<>();
    for (MemberLink member : context.members().of(context.sets().requiredMask())) {
      if (member != target && member.usable(context.epoch()) && member.health().isTrusted()) {
        sources.add(
            new Message.Source(
                member.member().replica(),
                member.member().incarnation(),
                member.member().node().value(),
                member.health().startId()));
      }
    }
    return sources;
  }

  /** The response follows those to all earlier writes, and a failed write aborts the attempt. */
  private void grant(int extents, List<Message.Source> sources) {
    long applied = writes.watermark();
    long request =
        ResyncHint.of(context.policy().writesBlocked(), last.leftBytes() / Blocks.EXTENT_BYTES)
            .requestId(requests.nextId());
    sentAt = context.now();
    throttle.partBegins(extents, sentAt);
    requests.sendUntimed(
        target,
        new Sweep.Advance(
            request,
            context.epoch(),
            attempt,
            liveFrom,
            extents,
            confirmed,
            sources,
            nearMask(sources)),
        response -> {
          Sweep.Advanced next = (Sweep.Advanced) response;
          throttle.partEnds(next.receivedBytes() - last.receivedBytes(), context.now());
          confirmed = new ResyncMarks.Mark(next.cursor(), applied);
          last = next;
          requests.settled();
        },
        this::refused);
  }

  private long nearMask(List<Message.Source> sources) {
    ReadRouting routing = context.record().current().reads();
    long mask = 0;
    for (int i = 0; i < sources.size(); i++) {
      if (routing.inSameZone(target.member().node(), new NodeId(sources.get(i).node()))) {
        mask |= 1L << i;
      }
    }
    return mask;
  }

  /** The target names itself if its {@link ResyncBudget} deferred the part. */
  private void refused(Message.Done refusal) {
    if (refusal.outcome() != Outcome.REFUSED) {
      abort.accept("Advance returned " + refusal.outcome());
    } else if (refusal.detail() == target.member().replica()) {
      requests.settled();
    } else {
      abort.accept("no source could serve the delta");
    }
  }
}
