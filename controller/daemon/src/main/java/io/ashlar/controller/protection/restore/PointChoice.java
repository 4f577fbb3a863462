package io.ashlar.controller.protection.restore;

import io.ashlar.backup.Manifest;
import io.ashlar.controller.cluster.history.Branch;
import io.ashlar.controller.cluster.history.ClaimHistory;
import io.ashlar.controller.cluster.history.RestorePoint;
import io.ashlar.controller.state.VolumeSnapshot;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Chooses one restore point for each of several claims. It prefers the group that holds most of
 * them, because only a group has their data of one instant. Pure.
 */
final class PointChoice {
  private PointChoice() {}

  /**
   * The points of one claim up to the requested time.
   *
   * @param head the volume that holds the claim, or that held it last
   * @param usable the points that can be restored where the user wants them
   */
  record Candidates(
      ClaimHistory history, Branch head, long millis, Predicate<RestorePoint> usable) {
    /** The newest point from which the claim's content descended at that time. */
    Optional<RestorePoint> nearest() {
      return history.at(head, millis, usable);
    }

    Stream<RestorePoint> all() {
      return history.branches().stream()
          .flatMap(it -> it.points().stream())
          .filter(it -> it.millis() <= millis && usable.test(it));
    }

    private Optional<RestorePoint> in(String group) {
      return history.at(head, millis, usable.and(it -> groupOf(it).equals(group)));
    }

    /** Empty for a point of this claim alone. A group's snapshots and its backups count apart. */
    String groupOf(RestorePoint point) {
      if (point.backup().isPresent()) {
        Manifest manifest = point.backup().get().manifest();
        return manifest.groupSize() > 1 ? "backup " + manifest.group() : "";
      }
      return history
          .branch(point.volume())
          .flatMap(Branch::record)
          .flatMap(it -> it.snapshots().numbered(point.number()))
          .filter(VolumeSnapshot::isOfGroup)
          .map(it -> "snapshot " + it.group())
          .orElse("");
    }
  }

  private record Group(String name, Set<String> claims, long millis) {}

  /** By claim. A claim without any point has no entry. */
  static Map<String, RestorePoint> of(Map<String, Candidates> claims) {
    Map<String, RestorePoint> chosen = new TreeMap<>();
    Map<String, Candidates> left = new TreeMap<>(claims);
    for (var members = bestGroup(left); !members.isEmpty(); members = bestGroup(left)) {
      chosen.putAll(members);
      left.keySet().removeAll(members.keySet());
    }
    left.forEach((claim, points) -> points.nearest().ifPresent(it -> chosen.put(claim, it)));
    return chosen;
  }

  /** Of equally large groups the newest, and of those the one that needs no download. */
  private static Map<String, RestorePoint> bestGroup(Map<String, Candidates> claims) {
    Map<String, Group> groups = new HashMap<>();
    claims.forEach((claim, points) ->
        points
            .all()
            .forEach(point ->
                groups
                    .computeIfAbsent(
                        points.groupOf(point),
                        name -> new Group(name, new TreeSet<>(), point.millis()))
                    .claims
                    .add(claim)));
    groups.remove("");
    Comparator<Group> worstFirst =
        Comparator.comparingInt((Group it) -> it.claims.size())
            .thenComparingLong(Group::millis)
            .thenComparing(Group::name);
    Map<String, RestorePoint> best = Map.of();
    for (Group group : groups.values().stream().sorted(worstFirst.reversed()).toList()) {
      if (group.claims.size() <= Math.max(1, best.size())) {
        break;
      }
      // A rewind may have discarded the data of some members.
      Map<String, RestorePoint> members = new TreeMap<>();
      for (String claim : group.claims) {
        claims.get(claim).in(group.name).ifPresent(it -> members.put(claim, it));
      }
      if (members.size() > Math.max(1, best.size())) {
        best = members;
      }
    }
    return best;
  }
}
