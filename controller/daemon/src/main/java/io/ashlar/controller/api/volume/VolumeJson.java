package io.ashlar.controller.api.volume;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.ashlar.control.v1.ReplicaUsage;
import io.ashlar.controller.directory.NodeAgents.Resync;
import io.ashlar.controller.metadata.Records.Versioned;
import io.ashlar.controller.platform.FileSystemUse;
import io.ashlar.controller.state.ContentSource;
import io.ashlar.controller.state.DataLoss;
import io.ashlar.controller.state.HealthReport;
import io.ashlar.controller.state.RecoveredRollback;
import io.ashlar.controller.state.RestoreChanges;
import io.ashlar.controller.state.RollbackJob;
import io.ashlar.controller.state.Share;
import io.ashlar.controller.state.SnapshotIds;
import io.ashlar.controller.state.SourceLink;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.state.VolumeSpec;
import io.ashlar.controller.state.VolumeSummary;
import io.ashlar.controller.state.VolumeUse;
import io.ashlar.controller.volume.ClaimName;
import io.ashlar.model.Member;
import io.ashlar.model.NodeId;
import io.ashlar.model.ReplicaState;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.Stream;

/**
 * A volume as the API shows it; volumes.yaml says what the fields mean.
 *
 * @param node null if it is attached nowhere
 * @param rollbackTo null if it stays what it is
 */
@JsonInclude(JsonInclude.Include.NON_NULL)
public record VolumeJson(
    String id,
    String name,
    String revision,
    String state,
    String message,
    long sizeBytes,
    String fileSystem,
    int replicas,
    String failureMode,
    String compression,
    SortedMap<String, String> parameters,
    SortedMap<String, String> labels,
    boolean encrypted,
    Map<String, String> settings,
    List<String> warnings,
    String node,
    String rollbackTo,
    String rollbackState,
    String rollbackWaitingFor,
    List<Copy> copies,
    int copiesToWrite,
    List<Fault> faults,
    ClaimName claim,
    List<String> pods,
    Long usedBytes,
    Long storedBytes,
    Long snapshotBytes,
    ShareJson share,
    List<String> attachedNodes,
    LinkJson link,
    FileSystemUse fileSystemUse,
    ComparisonJson comparison,
    Boolean inTrash,
    String lastBackupAt) {

  /** Of a volume that is a device and nothing else. */
  public static final String RAW = "none";

  /**
   * @param leaving null if it is to stay
   * @param resync null if it is not being brought in sync, or that is not known
   */
  @JsonInclude(JsonInclude.Include.NON_NULL)
  record Copy(
      String node,
      String state,
      boolean reachable,
      Boolean leaving,
      Progress resync,
      String problem,
      String diskClass) {}

  record ShareJson(List<String> clients, boolean serving) {
    private static ShareJson of(VolumeRecord record) {
      Share share = Share.of(record);
      return new ShareJson(
          share.nodeNames(),
          record.membership().attachment().isPresent() && !share.address().isEmpty());
    }
  }

  record LinkJson(String source, long sharedBytes, List<String> sharedOn, boolean flattening) {
    private static LinkJson of(VolumeRecord record, VolumeDetails details) {
      ContentSource source = record.source().orElseThrow();
      return new LinkJson(
          SnapshotIds.of(source.volume(), source.snapshot()),
          details.sharedBytes(record),
          record.replicas().stream()
              .filter(it -> SourceLink.readsSource(record, it))
              .map(it -> it.node().value())
              .toList(),
          !SourceLink.isKept(record)
              || record.replicas().stream().anyMatch(it -> SourceLink.copiesSource(record, it)));
    }
  }

  record Fault(String kind, String detail) {}

  record Progress(long doneBytes, long leftBytes, long bytesPerSecond, long secondsLeft) {
    private static Progress of(Resync resync) {
      return new Progress(
          resync.doneBytes(), resync.leftBytes(), resync.bytesPerSecond(), resync.secondsLeft());
    }
  }

  /**
   * @param resyncs those under way, as far as they were asked for
   * @param use of its file system, if that was measured
   */
  static VolumeJson of(
      Versioned<VolumeRecord> volume,
      VolumeDetails details,
      List<Resync> resyncs,
      Optional<FileSystemUse> use) {
    VolumeRecord record = volume.value();
    VolumeSpec spec = record.spec();
    HealthReport health = details.health(record);
    Optional<ReplicaUsage> usage = details.usage(record);
    VolumeSummary summary = VolumeSummary.of(record);
    return new VolumeJson(
        record.id().value(),
        spec.name(),
        Long.toString(volume.revision()),
        health.stateText(),
        message(record, health) + details.problem(volume.key()).map(it -> ": " + it).orElse(""),
        spec.sizeBytes(),
        fileSystem(record),
        spec.replicas(),
        spec.failureMode().text(),
        spec.compression().text(),
        spec.parameters(),
        spec.labels(),
        record.key().isPresent(),
        spec.settings(),
        Stream.concat(
                RestoreChanges.obstacle(record)
                    .or(() -> RecoveredRollback.obstacle(record))
                    .map(it -> "The volume cannot be attached: " + it + ".")
                    .stream(),
                Stream.of(
                        acknowledgedLoss(record).stream(),
                        use
                            .flatMap(FileSystemUse::shortage)
                            .map("The file system %s."::formatted)
                            .stream(),
                        spec.warnings().stream())
                    .flatMap(it -> it))
            .toList(),
        summary.node().map(NodeId::value).orElse(null),
        record.membership().rollback() == 0
            ? null
            : SnapshotIds.of(record.id(), record.membership().rollback()),
        RollbackJob.isRunning(record)
            ? "running"
            : record.membership().rollback() == 0 ? null : "pending",
        RollbackJob.blockingReason(record).orElse(null),
        record.replicas().stream()
            .map(member -> copy(record, member, details, health, resyncs))
            .toList(),
        spec.copiesToWrite(),
        health.faults().stream().map(it -> new Fault(it.kind().reason(), it.detail())).toList(),
        details.claim(record).orElse(null),
        details.pods(record).orElse(null),
        usage.map(ReplicaUsage::getUsedBytes).orElse(null),
        usage.map(ReplicaUsage::getStoredBytes).orElse(null),
        usage.map(ReplicaUsage::getSnapshotBytes).orElse(null),
        record.shared() ? ShareJson.of(record) : null,
        attachedNodes(record),
        SourceLink.isLinked(record) ? LinkJson.of(record, details) : null,
        use.orElse(null),
        ComparisonJson.of(record),
        record.deleted() ? record.trashed() : null,
        details.lastBackup(record).map(Instant::toString).orElse(null));
  }

  private static String message(VolumeRecord record, HealthReport health) {
    if (health.state() != VolumeSummary.State.DELETED) {
      return health.message();
    }
    String kept =
        record.trashed()
            ? "it is in the trash"
            : "only its snapshots or clones remain, which keep its replicas";
    return health.message().replace(health.state().meaning(), kept);
  }

  private static List<String> attachedNodes(VolumeRecord record) {
    boolean several =
        record.membership().isMultiAttached()
            || (!record.shared() && record.spec().uses().stream().anyMatch(VolumeUse::multiNode));
    return several
        ? record.membership().attachedNodes().stream().map(NodeId::value).toList()
        : null;
  }

  private static Optional<String> acknowledgedLoss(VolumeRecord record) {
    return record
        .loss()
        .filter(DataLoss::acknowledged)
        .map(loss -> "Acknowledged loss: " + loss.describeBlocks() + ".");
  }

  static String fileSystem(VolumeRecord record) {
    VolumeUse use = record.spec().uses().getFirst();
    return use.block() ? RAW : record.fileSystemType();
  }

  private static Copy copy(
      VolumeRecord record,
      Member member,
      VolumeDetails details,
      HealthReport health,
      List<Resync> resyncs) {
    ReplicaState state = details.isDefective(member) ? ReplicaState.FAILED : member.state();
    return new Copy(
        member.node().value(),
        state.name().toLowerCase(Locale.ROOT).replace('_', '-'),
        !health.unreachable().contains(member.node()),
        member.leaving() ? true : null,
        resyncs.stream()
            .filter(resync -> resync.replica() == member.replica() && !member.inSync())
            .findFirst()
            .map(Progress::of)
            .orElse(null),
        details.replicaProblem(record, member).orElse(null),
        member.pool());
  }
}
