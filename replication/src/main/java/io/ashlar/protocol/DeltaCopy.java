package io.ashlar.protocol;

import static io.ashlar.model.Blocks.EXTENT_SHIFT;

import io.ashlar.model.Address;
import io.ashlar.model.Version;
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
 * Makes a target equal to what the in-sync members hold, of the volume or of one of its snapshots:
 * lists what may differ, has the target pull it, compares digests. Each method goes on as far as it
 * can, and says whether it is through. Loop thread only.
 */
final class DeltaCopy {
  private static final int PULL_RETRIES_MAX = 20;

  /** A part of the delta is 32 MiB. */
  static final long PULL_NANOS_MAX = 30_000_000_000L;

  /** Writes may be held meanwhile. */
  private static final long COMPARE_NANOS_MAX = 5_000_000_000L;

  /**
   * What a target may hold that is wrong.
   *
   * @param base every block with a version above this one
   * @param fresh first and last extent of each range in which it is all blocks
   */
  record Doubt(long base, long[] fresh) {}

  /** Extents in a range with versions above this, of one member. */
  private record Listing(MemberLink member, long above, long first, long last) {}

  private final CoordinatorContext context;
  private final Questions questions;
  private final Consumer<String> giveUp;
  private final MemberLink target;
  private final long attempt;
  private final int snapshot;
  private final long liveFrom;
  private final JoinDelta delta = new JoinDelta();
  private final Deque<Listing> toList = new ArrayDeque<>();
  private int pullRetries;
  private long pullAskedAt;
  private long excludedSource;
  private Comparison comparing;
  private long comparingSince;

  /**
   * @param snapshot number of the one whose content the target's volume is to have; 0: that of the
   *     volume
   * @param liveFrom blocks that the target has from this version on stay as they are
   */
  DeltaCopy(
      CoordinatorContext context,
      Questions questions,
      Consumer<String> giveUp,
      MemberLink target,
      long attempt,
      int snapshot,
      Doubt doubt,
      long liveFrom) {
    this.context = context;
    this.questions = questions;
    this.giveUp = giveUp;
    this.target = target;
    this.attempt = attempt;
    this.snapshot = snapshot;
    this.liveFrom = liveFrom;
    for (MemberLink member : context.members().all()) {
      if ((context.requiredMask() & member.bit()) != 0) {
        addListings(member, doubt);
      }
    }
    addListings(target, doubt);
  }

  private void addListings(MemberLink member, Doubt doubt) {
    toList.add(new Listing(member, doubt.base, 0, Long.MAX_VALUE));
    for (int i = 0; i < doubt.fresh.length; i += 2) {
      toList.add(new Listing(member, Version.NONE, doubt.fresh[i], doubt.fresh[i + 1]));
    }
  }

  // ---- listing

  boolean list() {
    if (questions.open()) {
      return false;
    }
    toList.removeIf(
        each -> each.member != target && (context.requiredMask() & each.member.bit()) == 0);
    if (!toList.isEmpty()) {
      listFrom(toList.peek(), toList.peek().first);
    }
    return toList.isEmpty();
  }

  private void listFrom(Listing listing, long fromExtent) {
    if (!listing.member.usable(context.epoch())) {
      return;
    }
    questions.ask(
        listing.member,
        new ListExtents(questions.next(), context.epoch(), listing.above, fromExtent),
        answer -> {
          Extents extents = (Extents) answer;
          delta.add(extents.extents(), listing.last);
          questions.settled();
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

  /** Only what the last comparison found. */
  void planPullOfDifferent() {
    delta.planPullOfDifferent();
  }

  boolean pull() {
    if (questions.open() && context.now() - pullAskedAt > PULL_NANOS_MAX) {
      giveUp.accept(
          "a part of the delta took longer than " + PULL_NANOS_MAX / 1_000_000_000L + " s");
      return false;
    }
    if (questions.open() || !target.usable(context.epoch())) {
      return false;
    }
    if (delta.leftToPull() == 0) {
      return true;
    }
    int extentsMax = context.pace().nextPart(context.now());
    if (extentsMax == 0) {
      return false;
    }
    List<Source> sources = sources();
    if (sources.isEmpty()) {
      excludedSource = 0;
      return false;
    }
    long[] part = delta.nextToPull(extentsMax);
    pullAskedAt = context.now();
    context.pace().partBegins(part.length, pullAskedAt);
    long request =
        ResyncHint.of(context.writesBlocked(), delta.leftToPull()).requestId(questions.next());
    questions.askPatiently(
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

  private List<Source> sources() {
    List<Source> sources = new ArrayList<>();
    for (MemberLink member : context.members().all()) {
      boolean good =
          (context.requiredMask() & member.bit()) != 0
              && member != target
              && member.usable(context.epoch())
              && member.clean()
              && member.whole()
              && member.member().replica() != excludedSource;
      if (good) {
        sources.add(
            new Source(
                member.member().replica(),
                member.member().incarnation(),
                member.member().node().value(),
                member.startId()));
      }
    }
    return sources;
  }

  private void pulled(Message answer) {
    context.pace().partEnds(context.now());
    delta.pulled();
    excludedSource = 0;
    questions.settled();
  }

  /**
   * The target names the source that could not serve it: the others may. It names itself if its
   * {@link ResyncBudget} deferred the part, which is not a failure.
   */
  private void retryPull(Done refusal) {
    if (refusal.outcome() != Outcome.REFUSED || refusal.detail() == 0) {
      giveUp.accept("pull answered " + refusal.outcome());
      return;
    }
    if (refusal.detail() == target.member().replica()) {
      questions.settled();
      return;
    }
    context.pace().partEnds(context.now());
    excludedSource = refusal.detail();
    questions.settled();
    pullRetries++;
    if (pullRetries > PULL_RETRIES_MAX) {
      giveUp.accept("no source could serve the delta");
    }
  }

  // ---- comparing

  /** Of everything, though much may be known to be equal. */
  void compareAll() {
    delta.compareAll();
  }

  /** The second time only what was not equal in the first, or was {@link #written} to since. */
  void startComparing() {
    delta.startComparing();
  }

  void written(long firstBlock, long blocks) {
    delta.written(firstBlock >>> EXTENT_SHIFT, (firstBlock + blocks - 1) >>> EXTENT_SHIFT);
  }

  int unsureExtents() {
    return delta.unsureExtents();
  }

  /** What two members say of one part. One that has to be asked again may answer twice. */
  private static final class Comparison {
    private final long[] part;
    private long[] theirs;
    private long[] its;

    Comparison(long[] part) {
      this.part = part;
    }
  }

  boolean compare() {
    if (questions.open() && context.now() - comparingSince > COMPARE_NANOS_MAX) {
      giveUp.accept("a part was not compared within " + COMPARE_NANOS_MAX / 1_000_000_000L + " s");
      return false;
    }
    MemberLink reference = reference();
    if (questions.open() || reference == null || !target.usable(context.epoch())) {
      return false;
    }
    long[] part = delta.nextToCompare();
    if (part.length == 0) {
      return true;
    }
    Comparison asked = new Comparison(part);
    comparing = asked;
    comparingSince = context.now();
    ask(reference, addresses(part), digests -> asked.theirs = digests);
    ask(target, part, digests -> asked.its = digests);
    return false;
  }

  /** Patiently: each extent may take a read of a busy disk, and nobody is at fault then. */
  private void ask(MemberLink member, long[] extents, Consumer<long[]> answered) {
    Comparison asked = comparing;
    questions.askPatiently(
        member,
        new Digest(questions.next(), context.epoch(), extents),
        answer -> {
          answered.accept(((Digests) answer).digests());
          compare(asked);
        },
        refusal -> giveUp.accept("Digest answered " + refusal.outcome()));
  }

  private MemberLink reference() {
    for (MemberLink member : context.members().all()) {
      boolean good =
          (context.requiredMask() & member.bit()) != 0
              && member != target
              && member.usable(context.epoch());
      if (good) {
        return member;
      }
    }
    return null;
  }

  private void compare(Comparison answered) {
    if (answered == comparing && answered.theirs != null && answered.its != null) {
      comparing = null;
      delta.compared(answered.part, answered.theirs, answered.its);
      questions.settled();
    }
  }

  /** Of the last comparison. */
  int differentExtents() {
    return delta.differentExtents();
  }

  // ---- telling

  /**
   * The target holds everything as the others do. It also has to know where something was written
   * meanwhile: another target may have to get that from it.
   *
   * @param version of the newest block there may be
   */
  boolean raise(long version) {
    if (questions.open() || !target.usable(context.epoch())) {
      return false;
    }
    long[] part = delta.nextToRaise();
    if (part.length == 0) {
      return true;
    }
    questions.ask(
        target,
        new RaiseExtents(questions.next(), context.epoch(), attempt, version, part),
        answer -> {
          delta.told(part);
          questions.settled();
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
