package io.ashlar.controller.sim;

import io.ashlar.controller.state.backup.MirrorRecord;
import io.ashlar.controller.state.backup.MirrorSpec;
import io.ashlar.model.VolumeId;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * What users expect of a promotion, from the writes alone: the claims descend from all data that
 * the target had when it was requested, and no member is missing, unless a flag has accepted that.
 */
final class RoleChecks {
  private record Write(MirrorSide side, String claim, long parent) {}

  /**
   * @param stored the tokens of the target's complete groups
   * @param unstored the tokens of a cluster that the target knew to have taken over
   * @param handedOver the other cluster's last tokens, which a switchover must not lose
   */
  private record Request(
      MirrorSpec spec,
      boolean wasPrimary,
      long notes,
      Set<Long> stored,
      Set<Long> unstored,
      Set<Long> handedOver,
      Set<Long> discarded,
      Set<String> members) {}

  private final ModelTarget target;
  private final Map<Long, Write> writes = new TreeMap<>();
  private final Map<MirrorSide, Request> requests = new HashMap<>();

  /** Tokens whose loss a user has accepted. */
  private final Set<Long> givenUp = new HashSet<>();

  /** Tokens that the target knows to be discarded. */
  private final Set<Long> discarded = new HashSet<>();

  /** The claims that the last writer's backups have declared. */
  final Set<String> members = new TreeSet<>();

  /** For each of those, the first write to another claim since its creation. */
  final Map<String, Long> firstWriteSince = new HashMap<>();

  MirrorSide lastWriter;

  /** Its notes in the target before it took over; empty if it has always been the writer. */
  private Optional<Long> notesBeforeTakeover = Optional.empty();

  RoleChecks(ModelTarget target, MirrorSide first) {
    this.target = target;
    lastWriter = first;
  }

  long write(MirrorSide side, String claim) {
    VolumeId volume = side.claims().get(claim);
    long parent = side.site.read(volume);
    long token = side.site.writeMounted(volume);
    writes.put(token, new Write(side, claim, parent));
    return token;
  }

  private Set<Long> writtenBy(MirrorSide side) {
    return writes.keySet().stream()
        .filter(it -> writes.get(it).side == side)
        .collect(Collectors.toSet());
  }

  void rewound(long token) {
    givenUp.add(token);
  }

  void rewindNoted(long token) {
    discarded.add(token);
  }

  void deleted(String claim) {
    members.remove(claim);
    requests.values().forEach(it -> it.members.remove(claim));
    writes.keySet().stream().filter(it -> writes.get(it).claim.equals(claim)).forEach(givenUp::add);
  }

  void demotionRequested(MirrorSide side, MirrorSide other, boolean resync) {
    requests.remove(side);
    if (resync) {
      givenUp.addAll(writtenBy(side));
    }
    if (requests.containsKey(other)) {
      requests.get(other).handedOver.addAll(writtenBy(side));
    }
  }

  void withdrawn(MirrorSide side) {
    requests.remove(side);
  }

  private long notesOf(MirrorSide side) {
    List<String> volumes = side.site.world.records().stream().map(it -> "." + it.id()).toList();
    return target.notes.stream().filter(note -> volumes.stream().anyMatch(note::contains)).count();
  }

  /** To be called before the request is sent. */
  void promotionRequested(MirrorSide side, MirrorSide other, MirrorSpec spec, boolean wasPrimary) {
    Request earlier = requests.get(side);
    if (earlier != null && earlier.spec.equals(spec)) {
      return; // it joins that one
    }
    boolean takeoverIsNoted =
        lastWriter == other
            && notesBeforeTakeover.isPresent()
            && notesOf(other) > notesBeforeTakeover.get();
    requests.put(
        side,
        new Request(
            spec,
            wasPrimary,
            notesOf(side),
            target.manifests.values().stream()
                .filter(target::isUsable)
                .map(it -> target.tokens.get(it.id()))
                .collect(Collectors.toSet()),
            takeoverIsNoted ? writtenBy(other) : Set.of(),
            new HashSet<>(writtenBy(other)),
            Set.copyOf(discarded),
            new TreeSet<>(members)));
  }

  /** Judges the side's request if it has succeeded. */
  void check(MirrorSide side) {
    Optional<MirrorRecord> mirror = side.stored();
    if (!requests.containsKey(side)
        || mirror.isEmpty()
        || mirror.get().phase() != MirrorRecord.Phase.PRIMARY) {
      return;
    }
    Request request = requests.remove(side);
    boolean tookOver = !request.wasPrimary && mirror.get().held().isPresent();
    Map<String, Long> found = new TreeMap<>();
    side.writableClaims().forEach((claim, volume) -> found.put(claim, side.site.read(volume)));
    side.site.world.count(tookOver ? "takeovers" : "promotions_with_own_data");
    boolean needsAllMembers = (tookOver || found.isEmpty()) && !request.spec.partial();
    if (needsAllMembers) {
      if (request.spec.promotesNow()) {
        // That flag accepts the loss of everything after the held instant, including new claims.
        request.members.removeIf(claim -> !existedAt(found, claim));
      }
      Violation.require(
          found.keySet().containsAll(request.members),
          "a promotion lacks a member: %s instead of %s",
          found.keySet(),
          request.members);
    }
    if (!request.spec.promotesNow()) {
      requireData(request.stored, found, needsAllMembers, "is older than the target's");
      if (!tookOver) {
        requireData(request.unstored, found, false, "ignores a noted takeover");
      } else if (request.spec.switchesOver()) {
        requireData(request.handedOver, found, false, "loses writes in a switchover");
      }
      Violation.require(
          !tookOver || Collections.disjoint(found.values(), request.discarded),
          "a promotion brings back discarded data: %s",
          found);
    }
    if (tookOver) {
      accept(found);
      lastWriter = side;
      notesBeforeTakeover = Optional.of(request.notes);
    }
  }

  private boolean existedAt(Map<String, Long> instant, String claim) {
    return instant.isEmpty()
        || instant.values().stream().anyMatch(token -> descends(token, firstWriteSince.get(claim)));
  }

  /** What a takeover has left behind is no fault of the later ones. */
  private void accept(Map<String, Long> found) {
    discarded.removeAll(found.values());
    members.clear();
    for (long token : target.tokens.values()) {
      Write write = writes.get(token);
      if (write != null && !descends(found.getOrDefault(write.claim, 0L), token)) {
        givenUp.add(token);
      }
    }
  }

  private void requireData(
      Set<Long> tokens, Map<String, Long> found, boolean needsAllMembers, String failure) {
    for (long token : tokens) {
      Write write = writes.get(token);
      if (write == null || givenUp.contains(token)) {
        continue;
      }
      Violation.require(
          found.containsKey(write.claim)
              ? descends(found.get(write.claim), token)
              : !needsAllMembers,
          "the data of a promotion %s: %s lacks token %d of %s",
          failure,
          found,
          token,
          write.claim);
    }
  }

  private boolean descends(long token, long ancestor) {
    long at = token;
    while (at != ancestor && writes.containsKey(at)) {
      at = writes.get(at).parent;
    }
    return at == ancestor;
  }
}
