package io.ashlar.controller.protection.restore;

import io.ashlar.controller.cluster.Cluster;
import io.ashlar.controller.cluster.history.Branch;
import io.ashlar.controller.cluster.history.ClaimHistory;
import io.ashlar.controller.cluster.history.RestorePoint;
import io.ashlar.controller.cluster.request.Checks;
import io.ashlar.controller.metadata.Records.Versioned;
import io.ashlar.controller.platform.ClaimObjects;
import io.ashlar.controller.protection.restore.NamespacePlan.Action;
import io.ashlar.controller.protection.restore.NamespacePlan.Request;
import io.ashlar.controller.protection.restore.NamespacePlan.Step;
import io.ashlar.controller.protection.restore.PointChoice.Candidates;
import io.ashlar.controller.protection.rewind.RewindService;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.state.RestoreChanges;
import io.ashlar.controller.state.SnapshotIds;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.labels.ClaimMetadata;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** Plans a restore to a given time, or into another namespace. Changes no volume. */
public record PointPlanner(Cluster cluster, ClaimObjects objects, RewindService rewinds) {
  /** The members of a group record times that differ by less than this. */
  private static final Duration GROUP_SPREAD = Duration.ofMinutes(1);

  /**
   * @param present the volume that the destination claim has now
   */
  private record Claim(ClaimChoice choice, Optional<VolumeRecord> present) {
    String name() {
      return choice.claim().name();
    }
  }

  NamespacePlan plan(Request request, List<ClaimChoice> choices) {
    Map<String, Claim> claims = new TreeMap<>();
    Map<String, Candidates> candidates = new TreeMap<>();
    Map<String, Step> steps = new TreeMap<>();
    for (ClaimChoice choice : choices) {
      String name = choice.claim().name();
      Claim claim = new Claim(choice, volumeOf(request.destination(), name));
      claims.put(name, claim);
      candidates(claim, request)
          .ifPresentOrElse(
              it -> candidates.put(name, it),
              () ->
                  steps.put(
                      name,
                      Step.blocked(name, "its history has forked: name a cluster, or a backup")));
    }
    Map<String, RestorePoint> points =
        request.pointName().isEmpty()
            ? PointChoice.of(candidates)
            : named(candidates, request.pointName());
    if (points.isEmpty() && !request.pointName().isEmpty()) {
      throw Checks.invalid(
          "'%s' is neither a snapshot or backup of these claims, nor a time such as '2 hours ago',"
              + " 'tuesday 02:30' or '2026-03-01 14:30'",
          request.pointName());
    }
    for (String name : candidates.keySet()) {
      steps.put(
          name,
          points.containsKey(name)
              ? step(claims.get(name), points.get(name), request)
              : Step.blocked(name, lack(claims.get(name), request)));
    }
    points.forEach((name, point) ->
        wasDeleted(claims.get(name), point, points.values(), request)
            .ifPresent(it -> steps.put(name, it)));
    for (List<Step> group : rewindGroups(steps.values(), candidates)) {
      obstacle(group)
          .ifPresent(
              why -> group.forEach(it -> steps.put(it.claim(), Step.blocked(it.claim(), why))));
    }
    return new NamespacePlan(
        List.copyOf(steps.values()),
        warnings(points, candidates, request),
        rewindGroups(steps.values(), candidates));
  }

  private Optional<VolumeRecord> volumeOf(String namespace, String claim) {
    return objects.volumeOf(namespace, claim).flatMap(cluster::volume).map(Versioned::value);
  }

  /** Empty at a fork. */
  private Optional<Candidates> candidates(Claim claim, Request request) {
    ClaimHistory history = claim.choice.history();
    Optional<VolumeRecord> own =
        request.isInPlace() ? claim.present : volumeOf(request.namespace(), claim.name());
    // An interrupted restore must choose as it did before it made that volume.
    if (own.filter(PointPlanner::isUnusedRestore).isPresent()) {
      String made = own.get().id().value();
      history = history.only(it -> !it.volume().equals(made), Optional.empty());
      own = Optional.empty();
    }
    List<Branch> heads =
        own.flatMap(it -> claim.choice.history().branch(it.id().value())).stream().toList();
    if (!request.cluster().isEmpty()) {
      heads =
          history.heads().stream()
              .filter(it -> it.lineage().cluster().equals(request.cluster()))
              .toList();
    } else if (heads.isEmpty() && (!history.isForked() || !request.pointName().isEmpty())) {
      heads = history.heads().stream().limit(1).toList();
    }
    if (heads.size() != 1) {
      return Optional.empty();
    }
    return Optional.of(
        new Candidates(
            history,
            heads.getFirst(),
            request.time().map(Instant::toEpochMilli).orElse(ClaimHistory.NOW),
            it -> isUsable(it, claim, request)));
  }

  private static boolean isUsable(RestorePoint point, Claim claim, Request request) {
    return switch (point.kind()) {
      case VOLUME -> false;
      case BACKUP -> point.isReadable();
      // Restoring it elsewhere would move the data instead of copying it.
      case TRASH -> request.isInPlace() && !request.backupsOnly();
      // A claim that exists can only return to a snapshot of its own volume.
      case SNAPSHOT ->
          !point.isTemporary()
              && !request.backupsOnly()
              && (!request.isInPlace()
                  || claim.present.stream()
                      .allMatch(it ->
                          it.id().value().equals(point.volume())
                              || (isUnusedRestore(it) && isMadeFrom(it, point))));
    };
  }

  /** A name overrides descent, so that a safety snapshot undoes a rewind. */
  private static Map<String, RestorePoint> named(Map<String, Candidates> claims, String name) {
    Map<String, RestorePoint> points = new TreeMap<>();
    claims.forEach((claim, candidates) ->
        candidates
            .all()
            .filter(
                it -> it.id().equals(name) || it.name().equals(name) || it.groupName().equals(name))
            .max(Comparator.comparingLong(RestorePoint::millis).thenComparing(RestorePoint::kind))
            .ifPresent(it -> points.put(claim, it)));
    return points;
  }

  private static boolean isMadeFrom(VolumeRecord volume, RestorePoint point) {
    return volume.spec().restore().filter(it -> it.source().id().equals(point.id())).isPresent()
        || volume
            .source()
            .filter(it -> SnapshotIds.of(it.volume(), it.snapshot()).equals(point.id()))
            .isPresent();
  }

  /** Whether a restore has made it, and no pod has had it since. */
  private static boolean isUnusedRestore(VolumeRecord volume) {
    return volume.spec().name().startsWith(RestoreToClaim.NAME_PREFIX)
        && (RestoreChanges.unfinished(volume).isPresent()
            || (volume.source().isPresent() && volume.membership().generation() == 0));
  }

  private static Step step(Claim claim, RestorePoint point, Request request) {
    Optional<ClaimMetadata> metadata =
        NamespacePlanner.metadataOf(
            claim.choice.history().branch(point.volume()).orElseThrow(), point);
    Action creation = Action.creating(point);
    if (claim.present.isEmpty()) {
      return new Step(claim.name(), creation, Optional.of(point), metadata, "");
    }
    VolumeRecord present = claim.present.get();
    if (isMadeFrom(present, point) && (!request.isInPlace() || isUnusedRestore(present))) {
      return RestoreChanges.unfinished(present).isPresent()
          ? new Step(claim.name(), creation, Optional.of(point), metadata, "its restore has begun")
          : new Step(
              claim.name(),
              Action.KEEP,
              Optional.empty(),
              metadata,
              "it was already restored from " + point.describe());
    }
    if (!request.isInPlace()) {
      return Step.blocked(
          claim.name(),
          "it exists in namespace %s with other data: delete it there, or choose another namespace"
              .formatted(request.into()));
    }
    return new Step(
        claim.name(),
        point.kind() == RestorePoint.Kind.SNAPSHOT ? Action.REWIND : Action.REPLACE,
        Optional.of(point),
        metadata,
        "");
  }

  /** A restore of a whole namespace must not bring back a claim that it no longer had then. */
  private static Optional<Step> wasDeleted(
      Claim claim, RestorePoint point, Collection<RestorePoint> all, Request request) {
    if (claim.present.isPresent() || !request.only().isEmpty() || !request.pointName().isEmpty()) {
      return Optional.empty();
    }
    boolean outlived =
        all.stream()
            .anyMatch(it ->
                it.kind() != RestorePoint.Kind.TRASH
                    && it.millis() - point.millis() > GROUP_SPREAD.toMillis());
    boolean left =
        point.kind() == RestorePoint.Kind.TRASH
            || point
                .backup()
                .filter(it -> NamespacePlanner.hasLeftItsNamespace(claim.choice, it))
                .isPresent();
    return outlived && left
        ? Optional.of(
            Step.blocked(
                claim.name(),
                "it was probably deleted on purpose before that time: exclude it, or restore it by"
                    + " its name"))
        : Optional.empty();
  }

  private static String lack(Claim claim, Request request) {
    if (!request.pointName().isEmpty()) {
      return "it has no usable snapshot or backup '%s'".formatted(request.pointName());
    }
    return claim.choice.history().branches().stream()
        .flatMap(it -> it.points().stream())
        .filter(it -> isUsable(it, claim, request))
        .min(Comparator.comparingLong(RestorePoint::millis))
        .map(it -> "nothing holds its data of that time; its oldest point is " + it.describe())
        .orElse("it has no usable snapshot or backup");
  }

  /** The steps that return to one snapshot group, and each other rewind alone. */
  private static List<List<Step>> rewindGroups(
      Collection<Step> steps, Map<String, Candidates> candidates) {
    Map<String, List<Step>> groups = new TreeMap<>();
    for (Step step : steps) {
      if (step.action() == Action.REWIND) {
        String group = candidates.get(step.claim()).groupOf(step.point().orElseThrow());
        groups
            .computeIfAbsent(group.isEmpty() ? step.claim() : group, _ -> new ArrayList<>())
            .add(step);
      }
    }
    return List.copyOf(groups.values());
  }

  private Optional<String> obstacle(List<Step> group) {
    try {
      return rewinds
          .plan(Step.volumesOf(group), group.getFirst().point().orElseThrow().id())
          .stream()
          .flatMap(it -> it.obstacles().stream())
          .findFirst();
    } catch (RefusedException refused) {
      if (refused.kind() != RefusedException.Kind.WRONG_STATE) {
        throw refused;
      }
      return Optional.of(refused.getMessage());
    }
  }

  private static List<String> warnings(
      Map<String, RestorePoint> points, Map<String, Candidates> candidates, Request request) {
    List<String> warnings = new ArrayList<>();
    Set<String> instants = new HashSet<>();
    points.forEach((claim, point) -> {
      String group = candidates.get(claim).groupOf(point);
      instants.add(group.isEmpty() ? claim : group);
      candidates
          .get(claim)
          .nearest()
          .filter(it ->
              request.pointName().isEmpty() && it.millis() > point.millis() && !it.equals(point))
          .filter(it -> it.number() != point.number() || !it.volume().equals(point.volume()))
          .ifPresent(it ->
              warnings.add(
                  "Claim %s alone has a nearer point, %s. To take that, restore %s/%s by itself"
                      .formatted(claim, it.describe(), request.namespace(), claim)));
    });
    if (instants.size() > 1) {
      warnings.addFirst("The claims have no point in common, so their data is not of one instant");
    }
    return warnings;
  }
}
