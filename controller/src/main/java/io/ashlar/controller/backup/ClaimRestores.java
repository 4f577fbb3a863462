package io.ashlar.controller.backup;

import io.ashlar.controller.internal.request.Deadline;
import io.ashlar.controller.internal.volume.VolumeRequest;
import io.ashlar.controller.state.ClaimState;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.state.RefusedException.Kind;
import io.ashlar.controller.state.VolumeKeys;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.state.VolumeSpec;
import io.ashlar.controller.state.backup.BackupRecord;
import io.ashlar.controller.state.backup.TargetRecord;
import io.ashlar.controller.store.Records.Versioned;
import io.ashlar.model.VolumeParameter;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Serves {@code ashlar.io/restore-from}: a new claim gets the data of its newest backup. It stays
 * empty only if the target was read and has none. The provisioner repeats a call until it succeeds.
 */
record ClaimRestores(BackupContext context) {
  private static final int LEVEL = 3;

  /** Empty if the volume is to be created as usual. */
  Optional<VolumeRecord> restore(VolumeRequest request, Deadline deadline) {
    if (request.claimName().isEmpty() || !(request.source() instanceof VolumeRequest.Empty)) {
      return Optional.empty();
    }
    SnapshotBackups backups = new SnapshotBackups(context);
    Optional<VolumeRecord> begun =
        context
            .cluster()
            .volumes()
            .get(VolumeKeys.ofName(request.name()))
            .map(Versioned::value)
            .filter(it -> !it.deleted());
    if (begun.isPresent()) {
      VolumeSpec spec = begun.get().spec();
      return spec.restore()
          .map(
              it ->
                  backups.restore(atLeast(request, spec.sizeBytes()), it.source().id(), deadline));
    }
    return context
        .services()
        .volumes()
        .restoreTarget(request)
        .flatMap(target -> choose(target, request, deadline))
        .map(
            it ->
                backups.restore(
                    atLeast(request, it.manifest().snapshot().sizeBytes()), it.id(), deadline));
  }

  /** The claim may have been expanded since its manifest was written. */
  private static VolumeRequest atLeast(VolumeRequest request, long bytes) {
    return request.withSize(request.size().raisedTo(bytes));
  }

  private Optional<BackupRecord> choose(String name, VolumeRequest request, Deadline deadline) {
    if (!context.cluster().volumes().allowsLevel(LEVEL)) {
      throw new RefusedException(
          Kind.WRONG_STATE,
          "%s needs cluster feature level %d: finish the upgrade",
          VolumeParameter.RESTORE_FROM.key(),
          LEVEL);
    }
    TargetRecord target = awaitListing(name, request, deadline);
    Optional<BackupRecord> chosen =
        new ClaimBackups(backupsIn(target, request), restoredBackups())
            .choose(request.claimNamespace(), request.claimName());
    if (chosen.isEmpty() && !target.message().isEmpty()) {
      throw new RefusedException(
          Kind.WRONG_STATE,
          "backup target '%s' has an unreadable backup, which may be this claim's: %s. To start"
              + " empty, label the claim %s=none",
          name,
          target.message(),
          VolumeParameter.RESTORE_FROM.key());
    }
    return chosen;
  }

  private TargetRecord awaitListing(String name, VolumeRequest request, Deadline deadline) {
    TargetRecord target = new Targets(context).awaitListing(name, request.name(), deadline);
    if (!target.available()) {
      throw new RefusedException(
          Kind.UNREACHABLE,
          "the claim waits for backup target '%s', which may hold its data: %s",
          name,
          target.message());
    }
    return target;
  }

  /** A backup is recorded once, under the first target that listed it. A consistent read. */
  private List<BackupRecord> backupsIn(TargetRecord target, VolumeRequest request) {
    Map<String, String> locations =
        context.catalog().targets.list().stream()
            .collect(Collectors.toMap(Versioned::key, it -> it.value().spec().location()));
    List<BackupRecord> found = new ArrayList<>();
    for (Versioned<BackupRecord> stored :
        context.catalog().backups.listFor("manifest", request.claimName())) {
      BackupRecord backup = stored.value();
      String location = locations.get(backup.target());
      if (location == null
          && ClaimBackups.isOf(backup, request.claimNamespace(), request.claimName())) {
        throw new RefusedException(
            Kind.IN_PROGRESS,
            "backup %s of the deleted target '%s' is still being forgotten",
            backup.id(),
            backup.target());
      }
      if (target.spec().location().equals(location)) {
        found.add(backup);
      }
    }
    return found;
  }

  /** A drill or a copy under another name does not bind the rest of its group. */
  private Set<String> restoredBackups() {
    Set<String> ids = new HashSet<>();
    for (VolumeRecord volume : context.cluster().volumes().cached().values()) {
      Optional<ClaimState> claim = volume.spec().claim().filter(_ -> !volume.deleted());
      claim
          .flatMap(_ -> volume.spec().restore())
          .map(it -> it.source().id())
          .flatMap(context.catalog()::byId)
          .map(Versioned::value)
          .filter(it -> ClaimBackups.isOf(it, claim.get().namespace(), claim.get().name()))
          .ifPresent(it -> ids.add(it.id()));
    }
    return ids;
  }
}
