package io.ashlar.controller.recovery;

import io.ashlar.control.MembershipMapping;
import io.ashlar.controller.cluster.Cluster;
import io.ashlar.controller.directory.AgentException;
import io.ashlar.controller.directory.NodeAgents.Testimony;
import io.ashlar.controller.directory.NodeStatus;
import io.ashlar.controller.metadata.ChangeFeed;
import io.ashlar.controller.metadata.Records.Versioned;
import io.ashlar.controller.state.RecordCodec;
import io.ashlar.controller.state.RecordRecovered;
import io.ashlar.controller.state.RecoveredIntent;
import io.ashlar.controller.state.RecoveredRollback;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.state.RefusedException.Kind;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.state.backup.StandbyCoordinator;
import io.ashlar.model.Member;
import io.ashlar.model.Membership;
import io.ashlar.model.MembershipRecovery;
import io.ashlar.model.MembershipRecovery.Copy;
import io.ashlar.model.MembershipRecovery.Heard;
import io.ashlar.model.MembershipRecovery.Outcome.Known;
import io.ashlar.model.MembershipRecovery.Outcome.Missing;
import io.ashlar.model.NodeId;
import io.ashlar.model.Snapshot;
import io.ashlar.model.Version;
import io.ashlar.model.VolumeId;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reconciles volume records with their replicas and coordinators after the metadata store was
 * restored from a backup. The controller does not act on a record before that; attached volumes
 * keep serving I/O. Thread-safe.
 */
public final class RecordRecovery {
  private static final Logger log = LoggerFactory.getLogger(RecordRecovery.class);

  private static final RecordCodec<VolumeRecord> CODEC = new RecordCodec<>(VolumeRecord.class);

  private final Cluster cluster;
  private final ChangeFeed<VolumeRecord> changes;
  private int verifiedEra = -1;
  private final Map<VolumeId, String> problems = new ConcurrentHashMap<>();

  public RecordRecovery(Cluster cluster) {
    this.cluster = cluster;
    this.changes = cluster.volumes().cached().changeFeed();
  }

  /** What a volume still waits for. */
  public String problem(VolumeRecord record) {
    return problems.getOrDefault(
        record.id(),
        cluster.isOfThisEra(record)
            ? "the controller has just started and is verifying the record with the nodes"
            : "the store was restored from a backup, and its replicas are being queried");
  }

  /** Queries each node once for all unverified records. */
  public void sweep() {
    int era = cluster.clock().age().era();
    List<Versioned<VolumeRecord>> unsure =
        isCacheOf(era)
            ? List.of()
            : cluster.volumes().list().stream()
                .filter(it -> !cluster.isOfThisEra(it.value()))
                .toList();
    if (unsure.isEmpty()) {
      problems.clear();
      return;
    }
    Map<NodeId, Testimony> heard = ask();
    SavedRecords saved = new SavedRecords(cluster.agents()::catalog);
    unsure.forEach(volume -> recover(volume, heard, saved, era));
  }

  /** Once all cached records were of this era, only those that change are looked at. */
  private boolean isCacheOf(int era) {
    boolean verified =
        changes
            .poll()
            .filter(_ -> verifiedEra == era)
            .map(all -> all.stream().flatMap(it -> it.after().stream()))
            .orElseGet(() -> cluster.volumes().cached().values().stream())
            .allMatch(cluster::isOfThisEra);
    verifiedEra = verified ? era : -1;
    return verified;
  }

  private Map<NodeId, Testimony> ask() {
    Map<NodeId, Testimony> heard = new ConcurrentHashMap<>();
    List<NodeId> nodes =
        cluster.nodes().all().stream()
            .filter(NodeStatus::reachable)
            .map(node -> node.record().id())
            .toList();
    cluster
        .toAll(nodes, node -> heard.put(node, cluster.agents().testimony(node)))
        .values()
        .stream()
        .flatMap(Optional::stream)
        .map(AgentException::getMessage)
        .forEach(failed -> log.info("node did not respond error={}", failed));
    return heard;
  }

  /** Reconciles one record now, if every replica that may be newer responds. */
  public void recover(Versioned<VolumeRecord> volume) {
    recover(
        volume, ask(), new SavedRecords(cluster.agents()::catalog), cluster.clock().age().era());
  }

  private void recover(
      Versioned<VolumeRecord> volume, Map<NodeId, Testimony> heard, SavedRecords saved, int era) {
    VolumeRecord record = volume.value();
    if (record.operations().deleting().isPresent()) {
      cluster.volumes().swap(volume, record.withEra(era));
      return;
    }
    Heard about = withoutReplaced(about(record.id(), heard), record, saved);
    switch (MembershipRecovery.recover(record.membership(), about)) {
      case Missing missing -> problems.put(record.id(), describe(record, missing.replicas()));
      case Known _ when about.copies().stream().map(Copy::node).anyMatch(saved::isUnreachable) ->
          problems.put(
              record.id(),
              "the store was restored from a backup, and a node's recovery catalog is not read"
                  + " yet");
      case Known known -> {
        VolumeRecord next = reconciled(record, known, about.copies(), saved, era);
        if (cluster.volumes().swap(volume, next).isPresent()) {
          problems.remove(record.id());
          log.info(
              "restored record reconciled volume={} wasBehind={} epoch={} was={} inSync={}",
              record.id(),
              known.wasBehind(),
              known.membership().epoch(),
              record.membership().epoch(),
              known.membership().inSyncCount());
        }
      }
    }
  }

  /**
   * A coordinator runs until it learns that a later record has ended it. Adopting its state would
   * drop what that record requests, such as a rollback.
   */
  private static Heard withoutReplaced(Heard heard, VolumeRecord restored, SavedRecords saved) {
    Optional<Membership> latest =
        saved.newerThan(restored, heard.copies()).map(VolumeRecord::membership);
    return new Heard(
        heard.copies(),
        heard.coordinators().stream()
            .filter(running -> latest.filter(it -> hasEnded(it, running)).isEmpty())
            .toList());
  }

  private static boolean hasEnded(Membership later, Membership running) {
    return later.epoch() > running.epoch() && !later.coordinator().equals(running.coordinator());
  }

  private VolumeRecord reconciled(
      VolumeRecord old, Known known, List<Copy> copies, SavedRecords saved, int era) {
    return StandbyCoordinator.recovered(
        saved.newerThan(old, copies).orElse(old),
        saved.named(corrected(old, known, copies, saved, era)));
  }

  private VolumeRecord corrected(
      VolumeRecord old, Known known, List<Copy> copies, SavedRecords saved, int era) {
    Optional<VolumeRecord> newer = saved.newerThan(old, copies);
    if (newer.isPresent()) {
      VolumeRecord next =
          RecoveredIntent.of(
              old, newer.get(), known, copies, era, cluster.platform().epochMillis());
      // A store from before an upgrade can be at a lower feature level.
      if (cluster.volumes().allowsLevel(CODEC.requiredLevel(next))) {
        return next;
      }
    }
    VolumeRecord next =
        RecordRecovered.of(old, known, copies, era, cluster.platform().epochMillis());
    return RecoveredRollback.carriedOver(old, next);
  }

  /** Whether a complete replica is available for promotion. */
  public boolean hasChoice(VolumeId volume) {
    return about(volume, ask()).copies().stream().anyMatch(Copy::whole);
  }

  /**
   * Promotes the replica on this node, as an operator requested.
   *
   * @throws RefusedException if it is not complete, or the record changes concurrently
   */
  public void choose(Versioned<VolumeRecord> volume, NodeId node) {
    VolumeRecord record = volume.value();
    List<Copy> copies = about(record.id(), ask()).copies();
    Copy chosen =
        copies.stream()
            .filter(copy -> copy.node().equals(node) && copy.whole())
            // Of two, in different disk classes, one is still empty or was left behind.
            .max(
                Comparator.comparing((Copy copy) -> copy.view().inSync().contains(copy.replica()))
                    .thenComparingInt(Copy::promisedEpoch))
            .orElseThrow(() ->
                new RefusedException(
                    Kind.WRONG_STATE,
                    "no complete replica of volume %s responds on %s",
                    record.id(),
                    node));
    Known known = new Known(MembershipRecovery.chosen(record.membership(), chosen, copies), true);
    int era = cluster.clock().age().era();
    VolumeRecord next =
        reconciled(record, known, copies, new SavedRecords(cluster.agents()::catalog), era);
    if (cluster.volumes().swap(volume, next).isEmpty()) {
      throw new RefusedException(
          Kind.STALE, "volume %s was modified concurrently: check it and retry", record.id());
    }
    log.warn("replica promoted by an operator volume={} node={}", record.id(), node);
  }

  /**
   * The snapshots that an outdated replica holds completely, if the record cannot tell: a restore
   * erases the version at which it left the in-sync set.
   *
   * @throws RefusedException if its node does not respond
   */
  public List<Snapshot> completeSnapshots(VolumeRecord record, Member member) {
    if (member.lastInSync() != Version.NONE || record.membership().snapshots().isEmpty()) {
      return List.of();
    }
    try {
      return cluster.agents().replicaDetails(member.node()).stream()
          .filter(it -> it.getIncarnation() == member.incarnation() && !it.getIncomplete())
          .flatMap(it ->
              MembershipMapping.snapshots(it.getSnapshotsList()).stream()
                  .filter(snapshot -> snapshot.version() <= it.getDurableVersion()))
          .toList();
    } catch (AgentException failed) {
      throw new RefusedException(
          Kind.WRONG_STATE,
          "cannot tell which snapshots of volume %s would survive: %s. Retry when node %s is up",
          record.id(),
          failed.getMessage(),
          member.node());
    }
  }

  private static Heard about(VolumeId volume, Map<NodeId, Testimony> heard) {
    return new Heard(
        heard.values().stream()
            .flatMap(each -> each.copies().getOrDefault(volume, List.of()).stream())
            .toList(),
        heard.values().stream()
            .flatMap(each -> Optional.ofNullable(each.coordinators().get(volume)).stream())
            .toList());
  }

  private static String describe(VolumeRecord record, Set<Long> replicas) {
    return "the store was restored from a backup, and %s may have newer data"
        .formatted(
            replicas.stream()
                .map(replica ->
                    record
                        .membership()
                        .member(replica)
                        .map(member -> "the replica on " + member.node())
                        .orElseGet(() -> "replica %x on an unknown node".formatted(replica)))
                .collect(Collectors.joining(" and ")));
  }
}
