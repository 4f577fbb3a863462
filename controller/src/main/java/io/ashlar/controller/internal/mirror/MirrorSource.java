package io.ashlar.controller.internal.mirror;

import io.ashlar.backup.Manifest;
import io.ashlar.backup.internal.Lineage;
import io.ashlar.controller.internal.history.Branch;
import io.ashlar.controller.internal.history.ClaimHistory;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.state.RefusedException.Kind;
import io.ashlar.controller.state.backup.BackupRecord;
import io.ashlar.controller.state.backup.internal.MirrorSpec;
import io.ashlar.controller.store.Records.Versioned;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Finds the newest instant at which the target has all members of a mirror. Pure. */
final class MirrorSource {
  /** After so many missed runs, a schedule no longer counts as backing a member up. */
  private static final int INTERVALS_ALLOWED = 3;

  private final MirrorSpec spec;
  private final Map<String, Integer> goodInGroup = new HashMap<>();

  /** By member, the volumes in other clusters that may have its newest data. Several are a fork. */
  private final SortedMap<String, List<Branch>> heads = new TreeMap<>();

  /** The members that have ever been in a usable group. The others are too new to wait for. */
  private final List<String> established = new ArrayList<>();

  /**
   * @param all of any claim, because a group is usable only if it is complete
   */
  MirrorSource(
      MirrorSpec spec,
      List<Versioned<BackupRecord>> all,
      Function<List<Versioned<BackupRecord>>, ClaimHistory> histories) {
    this.spec = spec;
    SortedMap<String, List<Versioned<BackupRecord>>> byMember = new TreeMap<>();
    for (Versioned<BackupRecord> stored : all) {
      BackupRecord backup = stored.value();
      if (backup.isIn(spec.target()) && backup.phase() == BackupRecord.Phase.READY) {
        goodInGroup.merge(backup.manifest().group(), backup.good() ? 1 : 0, Integer::sum);
        spec.memberOf(backup.manifest().volume())
            .ifPresent(it -> byMember.computeIfAbsent(it, _ -> new ArrayList<>()).add(stored));
      }
    }
    byMember.forEach(
        (member, stored) -> {
          List<BackupRecord> backups = stored.stream().map(Versioned::value).toList();
          BackupRecord last =
              Collections.max(backups, Comparator.comparingLong(BackupRecord::createdMillis));
          List<Branch> foreign = foreignHeads(histories.apply(stored));
          if (spec.matches(last.manifest().volume().claimMetadata()) && !foreign.isEmpty()) {
            heads.put(member, foreign);
            if (backups.stream().anyMatch(this::isUsable)) {
              established.add(member);
            }
          }
        });
  }

  private List<Branch> foreignHeads(ClaimHistory history) {
    if (!spec.cluster().isEmpty()) {
      List<Branch> chosen =
          history.branches().stream()
              .filter(it -> !history.isOwn(it) && it.lineage().cluster().equals(spec.cluster()))
              .toList();
      return new ClaimHistory(spec.cluster(), chosen).heads();
    }
    List<Branch> foreign = history.heads().stream().filter(it -> !history.isOwn(it)).toList();
    // A promotion is no rehearsal if its source has had no backup since.
    return foreign.stream()
        .filter(
            head ->
                foreign.stream()
                    .noneMatch(
                        it ->
                            it.lineage().promoted()
                                && it.covers(head)
                                && it.lineage().sequence() > head.lineage().sequence()))
        .toList();
  }

  /** By member; a fork has several. */
  Map<String, List<Branch>> heads() {
    return heads;
  }

  /**
   * The backups of that instant, by member.
   *
   * @throws RefusedException IN_PROGRESS if the source's next run will provide one
   */
  SortedMap<String, BackupRecord> newest() {
    List<String> required = established.stream().filter(hasLeft().negate()).toList();
    if (required.isEmpty()) {
      throw new RefusedException(
          Kind.WRONG_STATE,
          "target '%s' has no complete backup of a selected %s from another cluster: give that"
              + " cluster a schedule with --group",
          spec.target(),
          noun());
    }
    for (String member : required) {
      requireOneHead(member);
      if (candidates(member).findAny().isEmpty()) {
        throw new RefusedException(
            Kind.IN_PROGRESS, "the new volume of %s is not in a complete group yet", member);
      }
    }
    return candidates(required.getFirst())
        .map(it -> group(it.manifest().group()))
        .filter(it -> it.keySet().containsAll(required))
        .findFirst()
        .orElseThrow(
            () ->
                new RefusedException(
                    Kind.WRONG_STATE,
                    "no group of backups has all of %s, so they have no common instant: back them"
                        + " up with one schedule with --group, or exclude some from the mirror",
                    String.join(", ", required)));
  }

  private String noun() {
    return spec.selectsClaims() ? "claim" : "volume";
  }

  private void requireOneHead(String member) {
    if (heads.get(member).size() > 1) {
      throw new RefusedException(
          Kind.WRONG_STATE,
          "the history of %s has forked between the clusters %s: set the mirror's cluster to the"
              + " one to follow",
          member,
          String.join(
              " and ", heads.get(member).stream().map(it -> it.lineage().cluster()).toList()));
    }
  }

  /** The members' backups in a usable group; none if it is not usable. */
  SortedMap<String, BackupRecord> group(String id) {
    SortedMap<String, BackupRecord> group = new TreeMap<>();
    for (String member : heads.keySet()) {
      candidates(member)
          .filter(it -> it.manifest().group().equals(id))
          .findFirst()
          .ifPresent(it -> group.put(member, it));
    }
    return group;
  }

  /** Newest first. Those from before a volume's last promotion are of an abandoned past. */
  private Stream<BackupRecord> backups(String member) {
    return heads.getOrDefault(member, List.of()).stream()
        .flatMap(
            head ->
                head.backups().toList().reversed().stream()
                    .filter(it -> sequence(it) == head.lineage().sequence()));
  }

  private static long sequence(BackupRecord backup) {
    return backup.manifest().lineage().map(Lineage::sequence).orElse(0L);
  }

  /** Each baseline is a group of its own. */
  private Stream<BackupRecord> candidates(String member) {
    return backups(member)
        .filter(
            it -> it.manifest().sameAs().isEmpty() && !it.manifest().role().equals(Manifest.FORKED))
        .filter(this::isUsable);
  }

  private boolean isUsable(BackupRecord backup) {
    return backup.good()
        && goodInGroup.get(backup.manifest().group()) >= backup.manifest().groupSize();
  }

  /** Whether the source has gone on without a member, as after the deletion of its claim. */
  private Predicate<String> hasLeft() {
    Optional<BackupRecord> lastRun =
        heads.keySet().stream()
            .flatMap(it -> candidates(it).filter(MirrorSource::isOfRun).findFirst().stream())
            .max(Comparator.comparingLong(BackupRecord::createdMillis));
    return member -> lastRun.filter(it -> hasLeft(member, it)).isPresent();
  }

  private boolean hasLeft(String member, BackupRecord lastRun) {
    Manifest run = lastRun.manifest();
    if (backups(member)
        .anyMatch(
            it ->
                it.manifest().group().equals(run.group())
                    || it.createdMillis() >= lastRun.createdMillis())) {
      return false;
    }
    return lastRun.isFinal()
        || backups(member)
            .map(BackupRecord::manifest)
            .filter(it -> !it.schedule().isEmpty())
            .findFirst()
            .map(
                own ->
                    (own.schedule().equals(run.schedule()) && own.groupSize() + run.groupSize() > 2)
                        || own.intervalSeconds()
                            .filter(
                                seconds ->
                                    lastRun.createdMillis() - own.snapshot().createdMillis()
                                        > INTERVALS_ALLOWED * 1000 * seconds)
                            .isPresent())
            .orElse(true);
  }

  /** A manual backup says nothing about the members that it lacks. */
  private static boolean isOfRun(BackupRecord backup) {
    return backup.isFinal() || !backup.manifest().schedule().isEmpty();
  }

  /** The member's backups that are newer than this one of it. */
  Stream<BackupRecord> newerThan(String member, BackupRecord backup) {
    return backups(member).filter(it -> it.snapshot() > backup.snapshot());
  }
}
