package io.ashlar.protocol.resync;

import static io.ashlar.model.Blocks.EXTENT_SHIFT;
import static io.ashlar.protocol.ResyncBudget.PULL_NANOS_MAX;

import io.ashlar.model.Address;
import io.ashlar.model.Version;
import io.ashlar.protocol.ResyncBudget;
import io.ashlar.protocol.ResyncHint;
import io.ashlar.protocol.peer.MemberLink;
import io.ashlar.protocol.state.CoordinatorContext;
import io.ashlar.wire.Message;
import io.ashlar.wire.Message.Digest;
import io.ashlar.wire.Message.Digests;
import io.ashlar.wire.Message.Done;
import io.ashlar.wire.Message.Extents;
import io.ashlar.wire.Message.ListExtents;
import io.ashlar.wire.Message.Outcome;
import io.ashlar.wire.Message.Pull;
import io.ashlar.wire.Message.RaiseExtents;
import io.ashlar.wire.Message.Source;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;

/**
 * Below feature level 4, the delta resync of the volume or of one snapshot: lists the extents that
 * may differ (I14), has the target pull them, and compares digests. Each phase is a non-blocking
 * method that returns true once the phase is finished. Loop thread only.
 */
final class DeltaCopy {
  private static final int PULL_RETRIES_MAX = 20;

  /** Short, because writes may be paused during a comparison. */
  private static final long COMPARE_NANOS_MAX = 5_000_000_000L;

  /**
   * Which of the target's blocks may be stale.
   *
   * @param base all blocks with a version above this one
   * @param fresh all blocks in these ranges, given as pairs of first and last extent
   */
  record StaleRange(long base, long[] fresh) {}

  /** A query for one member's extents in a range that have a version above {@code above}. */
  private record Listing(MemberLink member, long above, long first, long last) {}

  private final CoordinatorContext context;
  private final ResyncThrottle throttle;
  private final StepRequests requests;
  private final Consumer<String> abort;
  private final MemberLink target;
  private final long attempt;
  private final int snapshot;
  private final long liveFrom;
  private final ExtentDelta delta = new ExtentDelta();
  private final Deque<Listing> toList = new ArrayDeque<>();
  private int pullRetries;
  private long pullSentAt;
  private long excludedSource;
  private Comparison comparing;
  private long comparingSince;

  /**
   * @param snapshot the snapshot to copy into the target's volume; 0 for the current content
   * @param liveFrom the target keeps its blocks with this version or a higher one
   */
  DeltaCopy(
      CoordinatorContext context,
      ResyncThrottle throttle,
      StepRequests requests,
      Consumer<String> abort,
      MemberLink target,
      long attempt,
      int snapshot,
      StaleRange stale,
      long liveFrom) {
    this.context = context;
    this.throttle = throttle;
    this.requests = requests;
    this.abort = abort;
    this.target = target;
    this.attempt = attempt;
    this.snapshot = snapshot;
    this.liveFrom = liveFrom;
    for (MemberLink member : context.members().all()) {
      if ((context.sets().requiredMask() & member.bit()) != 0) {
        addListings(member, stale);
      }
    }
    addListings(target, stale);
  }

  private void addListings(MemberLink member, StaleRange stale) {
    toList.add(new Listing(member, stale.base, 0, Long.MAX_VALUE));
    for (int i = 0; i < stale.fresh.length; i += 2) {
      toList.add(new Listing(member, Version.NONE, stale.fresh[i], stale.fresh[i + 1]));
    }
  }

  // ---- listing

  boolean list() {
    if (requests.isPending()) {
      return false;
    }
    toList.removeIf(
        each -> each.member != target && (context.sets().requiredMask() & each.member.bit()) == 0);
    if (!toList.isEmpty()) {
      listFrom(toList.peek(), toList.peek().first);
    }
    return toList.isEmpty();
  }

  private void listFrom(Listing listing, long fromExtent) {
    if (!listing.member.usable(context.epoch())) {
      return;
    }
    requests.send(
        listing.member,
        new ListExtents(requests.nextId(), context.epoch(), listing.above, fromExtent),
        response -> {
          Extents extents = (Extents) response;
          delta.add(extents.extents(), listing.last);
          requests.settled();
          if (extents.nextExtent() >= 0 && extents.nextExtent() <= listing.last) {
            listFrom(listing, extents.nextExtent());
          } else {
            toList.poll();
          }
        });
  }

  // ---- pulling

  void planPull() {
    delta.planPull();
  }

  /** Plans to pull only the mismatches of the last comparison. */
  void planPullOfDifferent() {
    delta.planPullOfDifferent();
  }

  boolean pull() {
    if (requests.isPending() && context.now() - pullSentAt > PULL_NANOS_MAX) {
      abort.accept("pull timed out after " + PULL_NANOS_MAX / 1_000_000_000L + " s");
      return false;
    }
    if (requests.isPending() || !target.usable(context.epoch())) {
      return false;
    }
    if (delta.leftToPull() == 0) {
      return true;
    }
    int extentsMax = throttle.nextPart(context.now());
    if (extentsMax == 0) {
      return false;
    }
    List<Source> sources = sources(context, target, excludedSource);
    if (sources.isEmpty()) {
      excludedSource = 0;
      return false;
    }
    long[] part = delta.nextToPull(extentsMax);
    pullSentAt = context.now();
    throttle.partBegins(part.length, pullSentAt);
    long request =
        ResyncHint.of(context.policy().writesBlocked(), delta.leftToPull())
            .requestId(requests.nextId());
    requests.sendUntimed(
        target,
        new Pull(request, context.epoch(), attempt, liveFrom, addresses(part), sources),
        this::pulled,
        this::retryPull);
    return false;
  }

  private long[] addresses(long[] extents) {
    long[] addresses = new long[extents.length];
    for (int i = 0; i < extents.length; i++) {
      addresses[i] = Address.ofExtent(snapshot, extents[i]);
    }
    return addresses;
  }

  static List<Source> sources(CoordinatorContext context, MemberLink target, long excludedSource) {
    List<Source> sources = new ArrayList<>();
    for (MemberLink member : context.members().all()) {
      boolean eligible =
          (context.sets().requiredMask() & member.bit()) != 0
              && member != target
              && member.usable(context.epoch())
              && member.health().isTrusted()
              && member.member().replica() != excludedSource;
      if (eligible) {
        sources.add(
            new Source(
                member.member().replica(),
                member.member().incarnation(),
                member.member().node().value(),
                member.health().startId()));
      }
    }
    return sources;
  }

  private void pulled(Message response) {
    throttle.partEnds(context.now());
    delta.pulled();
    pullRetries = 0;
    excludedSource = 0;
    requests.settled();
  }

  /**
   * A refusal names the source that failed, and the retry excludes it. The target names itself if
   * its {@link ResyncBudget} deferred the part, which is not a failure.
   */
  private void retryPull(Done refusal) {
    if (refusal.outcome() != Outcome.REFUSED || refusal.detail() == 0) {
      abort.accept("Pull returned " + refusal.outcome());
      return;
    }
    if (refusal.detail() == target.member().replica()) {
      requests.settled();
      return;
    }
    throttle.partEnds(context.now());
    excludedSource = refusal.detail();
    requests.settled();
    pullRetries++;
    if (pullRetries > PULL_RETRIES_MAX) {
      abort.accept("no source could serve the delta");
    }
  }

  // ---- comparing

  /** Starts comparing the entire delta, including extents that matched before. */
  void compareAll() {
    delta.compareAll();
  }

  /**
   * Starts comparing the extents that are new, mismatched, or {@link #written} since they matched.
   */
  void startComparing() {
    delta.startComparing();
  }

  void written(long firstBlock, long blocks) {
    delta.written(firstBlock >>> EXTENT_SHIFT, (firstBlock + blocks - 1) >>> EXTENT_SHIFT);
  }

  int unverifiedExtents() {
    return delta.unverifiedExtents();
  }

  /** Both sides' digests of one part. After a retry, a member may respond twice. */
  private static final class Comparison {
    private final long[] part;
    private long[] sourceDigests;
    private long[] targetDigests;

    Comparison(long[] part) {
      this.part = part;
    }
  }

  boolean compare() {
    if (requests.isPending() && context.now() - comparingSince > COMPARE_NANOS_MAX) {
      abort.accept(
          "digest comparison timed out after " + COMPARE_NANOS_MAX / 1_000_000_000L + " s");
      return false;
    }
    MemberLink reference = reference();
    if (requests.isPending() || reference == null || !target.usable(context.epoch())) {
      return false;
    }
    long[] part = delta.nextToCompare();
    if (part.length == 0) {
      return true;
    }
    Comparison comparison = new Comparison(part);
    comparing = comparison;
    comparingSince = context.now();
    send(reference, addresses(part), digests -> comparison.sourceDigests = digests);
    send(target, part, digests -> comparison.targetDigests = digests);
    return false;
  }

  /** Exempt from the member timeout: each extent may need a read from a busy disk. */
  private void send(MemberLink member, long[] extents, Consumer<long[]> onDigests) {
    Comparison comparison = comparing;
    requests.sendUntimed(
        member,
        new Digest(requests.nextId(), context.epoch(), extents),
        response -> {
          onDigests.accept(((Digests) response).digests());
          compare(comparison);
        },
        refusal -> abort.accept("Digest returned " + refusal.outcome()));
  }

  private MemberLink reference() {
    for (MemberLink member : context.members().all()) {
      boolean eligible =
          (context.sets().requiredMask() & member.bit()) != 0
              && member != target
              && member.usable(context.epoch());
      if (eligible) {
        return member;
      }
    }
    return null;
  }

  private void compare(Comparison comparison) {
    if (comparison == comparing
        && comparison.sourceDigests != null
        && comparison.targetDigests != null) {
      comparing = null;
      delta.compared(comparison.part, comparison.sourceDigests, comparison.targetDigests);
      requests.settled();
    }
  }

  /** Mismatches in the last comparison. */
  int differentExtents() {
    return delta.differentExtents();
  }

  // ---- extent versions

  /**
   * Raises the target's versions of extents that matched without a pull. As the source of a later
   * resync it must list them as changed (I14).
   *
   * @param version upper bound of the block versions
   */
  boolean raise(long version) {
    if (requests.isPending() || !target.usable(context.epoch())) {
      return false;
    }
    long[] part = delta.nextToRaise();
    if (part.length == 0) {
      return true;
    }
    requests.send(
        target,
        new RaiseExtents(requests.nextId(), context.epoch(), attempt, version, part),
        response -> {
          delta.raised(part);
          requests.settled();
        });
    return false;
  }

  // ---- progress

  long pulledExtents() {
    return delta.pulledExtents();
  }

  long leftToPull() {
    return delta.leftToPull();
  }
}
