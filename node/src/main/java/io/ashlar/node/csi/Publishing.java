package io.ashlar.node.csi;

import io.ashlar.control.v1.VolumeView;
import io.ashlar.csi.v1.NodePublishVolumeRequest;
import io.ashlar.csi.v1.NodeUnpublishVolumeRequest;
import io.ashlar.keys.KeyException;
import io.ashlar.model.VolumeId;
import io.ashlar.node.attach.DeviceState;
import io.ashlar.node.attach.VolumeAttacher;
import io.ashlar.node.csi.RefusedException.Kind;
import io.ashlar.node.mount.DeviceUsers;
import io.ashlar.node.mount.FileSystemKind;
import io.ashlar.node.mount.MountEntry;
import io.ashlar.node.mount.MountTable;
import io.ashlar.node.mount.Mounter;
import io.ashlar.node.mount.PathState;
import io.ashlar.sys.DeviceNodes;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Binds what is staged to the place of a workload, and takes that away again. */
final class Publishing {
  private static final Logger log = LoggerFactory.getLogger(Publishing.class);
  private static final Duration STAT_LIMIT = Duration.ofSeconds(20);
  private static final FileAttribute<Set<PosixFilePermission>> DIRECTORY_MODE =
      PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwxr-x---"));
  private static final FileAttribute<Set<PosixFilePermission>> FILE_MODE =
      PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-r-----"));

  private final VolumeAttacher attacher;
  private final NodeMounts mounts;
  private final Mounter mounter;
  private final FileSystemKind defaultKind;
  private final Staging staging;
  private final MountInspector inspector;
  private final StageRecords records;

  Publishing(
      VolumeAttacher attacher,
      NodeMounts mounts,
      Mounter mounter,
      FileSystemKind defaultKind,
      Staging staging,
      MountInspector inspector,
      StageRecords records) {
    this.attacher = attacher;
    this.mounts = mounts;
    this.mounter = mounter;
    this.defaultKind = defaultKind;
    this.staging = staging;
    this.inspector = inspector;
    this.records = records;
  }

  void publish(NodePublishVolumeRequest request) throws IOException {
    VolumeId volume = Requests.existing(request.getVolumeId());
    VolumeUse wanted = Requests.use(request.getVolumeCapability(), defaultKind);
    Optional<VolumeView> view = viewUnlessSelfSufficient(volume, wanted, request);
    VolumeUse use =
        view.isPresent()
            ? wanted.of(view.get())
            : wanted.on(DeviceUsers.isReadOnly(mounts.number(volume).orElseThrow()));
    Path target = Path.of(request.getTargetPath());
    Path source = workingSource(volume, view, use, request);
    boolean readOnly = request.getReadonly() || use.readerOnly();
    if (isPublished(volume, use, target, readOnly)) {
      return;
    }
    requireOnlyTarget(volume, use, request.getStagingTargetPath());
    createTarget(target, use.block());
    try {
      if (readOnly && !use.block()) {
        bindReadOnly(volume, source, target);
      } else if (readOnly && !DeviceUsers.isReadOnly(mounts.number(volume).orElseThrow())) {
        mounter.bind(mounts.readOnlyDevices.create(volume, target), target, List.of());
      } else {
        records.publishedWritable(volume, target);
        mounter.bind(source, target, List.of());
      }
    } catch (IOException failed) {
      removeTarget(target);
      throw failed;
    }
    log.info("published volume={} target={} readOnly={}", volume, target, readOnly);
  }

  /**
   * Empty if no controller responds, and the staged volume works as it is. A further pod then gets
   * the access that the node's others have, which a fence ends for all of them.
   */
  private Optional<VolumeView> viewUnlessSelfSufficient(
      VolumeId volume, VolumeUse use, NodePublishVolumeRequest request) throws IOException {
    try {
      return Optional.of(attacher.view(volume));
    } catch (StatusRuntimeException failed) {
      Status.Code code = failed.getStatus().getCode();
      if ((code == Status.Code.UNAVAILABLE || code == Status.Code.DEADLINE_EXCEEDED)
          && needsNoRepair(volume, use, Path.of(request.getStagingTargetPath()))) {
        return Optional.empty();
      }
      throw failed;
    }
  }

  private boolean needsNoRepair(VolumeId volume, VolumeUse use, Path stagingPath)
      throws IOException {
    if (attacher.deviceState(volume) != DeviceState.SERVED || mounts.number(volume).isEmpty()) {
      return false;
    }
    if (use.block()) {
      return true;
    }
    Optional<MountEntry> staged = MountTable.read().at(stagingPath);
    return staged.isPresent()
        && mounts.isAlive(volume, staged.get())
        && inspector.fault(volume, staged.get()).isEmpty();
  }

  /**
   * A bind inherits the flags of its source, so the target is never writable. A remount of the
   * target could be interrupted, and would not propagate to the kubelet's mount namespace.
   */
  private void bindReadOnly(VolumeId volume, Path source, Path target) throws IOException {
    try (ScratchMount scratch = new ScratchMount(mounts, mounter, volume)) {
      mounter.bind(source, scratch.path(), List.of("ro"));
      mounter.bind(scratch.path(), target, List.of());
    }
  }

  /**
   * What is to be bound: the staging path, or the device. It is repaired here if it has died,
   * because the kubelet does not stage again while any pod on the node wants the volume.
   */
  private Path workingSource(
      VolumeId volume, Optional<VolumeView> view, VolumeUse use, NodePublishVolumeRequest request)
      throws IOException {
    if (request.getStagingTargetPath().isEmpty()) {
      throw new RefusedException(Kind.WRONG_STATE, "staging_target_path is required");
    }
    Path path = Path.of(request.getStagingTargetPath());
    StageRecords.Stage stage = requireStaged(volume, use, path);
    records.staged(volume, stage); // a repair that fails halfway leaves no other trace of it
    try {
      if (view.isPresent()) {
        staging.repair(
            volume,
            view.get(),
            stage.readOnly() ? use.asReader() : use.asWriter(),
            path,
            request.getSecretsMap());
      }
    } catch (KeyException locked) {
      if (locked.kind() != KeyException.Kind.WRONG || request.getSecretsCount() > 0) {
        throw locked;
      }
      throw new RefusedException(
          Kind.WRONG_STATE,
          "encrypted volume %s lost its device and its key on this node, and NodePublishVolume has"
              + " no secret to unlock it: stop all its pods on this node so that it is unstaged and"
              + " staged again. Volumes whose StorageClass sets"
              + " csi.storage.k8s.io/node-publish-secret-name recover without that",
          volume);
    }
    if (use.block()) {
      return mounts.device(volume);
    }
    boolean mustBeWritable = !request.getReadonly() && !use.readerOnly() && !stage.readOnly();
    MountEntry entry =
        MountTable.read().at(path).orElseThrow(() -> notStaged(volume, path, "mount"));
    if (mustBeWritable && entry.isReadOnly()) {
      throw new RefusedException(
          Kind.WRONG_STATE,
          "volume %s was remounted read-only at %s and is in use: remount it read-write, or stop"
              + " its other pods on this node",
          volume,
          path);
    }
    return path;
  }

  /** How it was staged, whether or not that still works. */
  private StageRecords.Stage requireStaged(VolumeId volume, VolumeUse use, Path path)
      throws IOException {
    Optional<MountEntry> there = MountTable.read().at(path);
    Optional<StageRecords.Stage> recorded = records.stage(volume);
    if (use.block()) {
      boolean staged =
          recorded.isPresent()
              ? recorded.get().equals(StageRecords.Stage.BLOCK)
              : attacher.deviceState(volume) != DeviceState.ABSENT || !mounts.all(volume).isEmpty();
      if (!staged || there.isPresent()) {
        throw notStaged(volume, path, "block");
      }
      return StageRecords.Stage.BLOCK;
    }
    recorded = recorded.filter(stage -> stage.isAt(path));
    if (!there.map(entry -> mounts.isFileSystemOf(volume, entry)).orElse(recorded.isPresent())) {
      throw notStaged(volume, path, "mount");
    }
    return recorded.orElse(StageRecords.Stage.of(there));
  }

  private static RefusedException notStaged(VolumeId volume, Path path, String as) {
    return new RefusedException(
        Kind.WRONG_STATE, "volume %s is not staged at %s as %s", volume, path, as);
  }

  private boolean isPublished(VolumeId volume, VolumeUse use, Path target, boolean readOnly)
      throws IOException {
    Optional<MountEntry> there = MountTable.read().at(target);
    if (there.isEmpty()) {
      return false;
    }
    MountEntry entry = there.get();
    if (!mounts.isOf(volume, entry)) {
      throw new RefusedException(
          Kind.CONFLICT, "%s has something else mounted: %s", target, entry.source());
    }
    if (!mounts.isAlive(volume, entry)) {
      records.rebound(
          volume,
          target,
          mounts.isNode(volume, entry) ? DeviceNodes.numberOf(target).toString() : entry.device());
      mounter.unmountDead(target);
      mounts.readOnlyDevices.remove(volume, target);
      return false;
    }
    boolean same = use.block() == mounts.isNode(volume, entry);
    // Releases before 0.8.0 bound the writable device to a read-only target too.
    boolean sameWay =
        use.block() ? readOnly || !ReadOnlyDevices.isBound(entry) : entry.isReadOnly() == readOnly;
    if (same && !sameWay && readOnly && !records.isPublishedWritable(volume, target)) {
      mounter.unmount(target); // an older release died between its bind and its remount
      return false;
    }
    if (!same || !sameWay) {
      throw new RefusedException(
          Kind.CONFLICT, "volume %s is published at %s already in another way", volume, target);
    }
    return true;
  }

  private void requireOnlyTarget(VolumeId volume, VolumeUse use, String stagingPath)
      throws IOException {
    if (!use.singleTarget()) {
      return;
    }
    Optional<MountEntry> staged = MountTable.read().at(Path.of(stagingPath));
    Optional<MountEntry> other =
        mounts.all(volume).stream()
            .filter(entry -> staged.isEmpty() || staged.get().id() != entry.id())
            .findFirst();
    if (other.isPresent()) {
      throw new RefusedException(
          Kind.WRONG_STATE,
          "volume %s is for a single writer and published at %s already",
          volume,
          other.get().mountPoint());
    }
  }

  static void createTarget(Path target, boolean file) throws IOException {
    PathState state = PathState.of(STAT_LIMIT, target);
    PathState wanted = file ? PathState.FILE : PathState.DIRECTORY;
    if (state == wanted) {
      return;
    }
    if (state != PathState.MISSING) {
      throw new RefusedException(
          Kind.WRONG_STATE, "target_path %s is %s, wanted %s", target, state, wanted);
    }
    Path parent = target.toAbsolutePath().getParent();
    if (PathState.of(STAT_LIMIT, parent) != PathState.DIRECTORY) {
      throw new RefusedException(
          Kind.WRONG_STATE, "folder %s of target_path does not exist", parent);
    }
    if (file) {
      Files.createFile(target, FILE_MODE);
    } else {
      Files.createDirectory(target, DIRECTORY_MODE);
    }
  }

  void unpublish(NodeUnpublishVolumeRequest request) throws IOException {
    Optional<VolumeId> known = Requests.volumeId(request.getVolumeId());
    if (known.isEmpty()) {
      return;
    }
    VolumeId volume = known.get();
    Path target = Path.of(request.getTargetPath());
    Optional<MountEntry> there = MountTable.read().at(target);
    if (there.isPresent() && !mounts.isOf(volume, there.get())) {
      throw new RefusedException(
          Kind.WRONG_STATE,
          "%s has something else mounted than volume %s: %s",
          target,
          volume,
          there.get().source());
    }
    if (there.isPresent() && inspector.fault(volume, there.get()).isEmpty()) {
      mounter.unmount(target);
    } else if (there.isPresent()) {
      if (mounts.isNode(volume, there.get())) {
        records.staged(volume, StageRecords.Stage.BLOCK); // an older release wrote no record
      }
      mounter.unmountDead(target);
    }
    mounts.readOnlyDevices.remove(volume, target);
    records.unpublished(volume, target);
    removeTarget(target);
    log.info("unpublished volume={} target={}", volume, target);
  }

  /** Never recursive: if an unmount had failed silently, the volume's files would go. */
  static void removeTarget(Path target) throws IOException {
    PathState state = PathState.of(STAT_LIMIT, target);
    boolean ours =
        state == PathState.DIRECTORY || (state == PathState.FILE && Files.size(target) == 0);
    if (ours && !MountTable.read().isMounted(target)) {
      try {
        Files.delete(target);
      } catch (DirectoryNotEmptyException stray) {
        throw new IOException(
            "cannot remove %s: the volume is unmounted, but the directory is not empty. Its files are on the node's own disk: move or delete them"
                .formatted(target),
            stray);
      }
    }
  }
}
