package io.ashlar.node.csi;

import io.ashlar.csi.v1.NodeGetVolumeStatsResponse;
import io.ashlar.csi.v1.NodePublishVolumeRequest;
import io.ashlar.csi.v1.VolumeCapability;
import io.ashlar.csi.v1.VolumeUsage;
import io.ashlar.model.VolumeId;
import io.ashlar.node.csi.RefusedException.Kind;
import io.ashlar.node.mount.CommandException;
import io.ashlar.node.mount.MountEntry;
import io.ashlar.node.mount.MountTable;
import io.ashlar.node.mount.Mounter;
import io.ashlar.node.mount.NfsClient;
import io.ashlar.node.mount.Usage;
import io.ashlar.node.share.NodeShares;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The NFS mounts of shared volumes. Only child processes touch them, since any access can hang. */
final class SharedMounts {
  private static final Logger log = LoggerFactory.getLogger(SharedMounts.class);
  private static final Duration STAT_TIMEOUT = Duration.ofSeconds(10);

  private final NodeShares shares;
  private final Path scratchDir;
  private final Mounter mounter = new Mounter(Duration.ofSeconds(90));

  SharedMounts(NodeShares shares, Path scratchDir) {
    this.scratchDir = scratchDir;
    this.shares = shares;
  }

  void stage(VolumeId volume, Path path, VolumeCapability capability) throws IOException {
    List<String> options = options(capability);
    NodeShares.Endpoint endpoint = shares.endpoint(volume);
    if (at(volume, path).isEmpty()) {
      mount(volume, endpoint, path, options, endpoint.readOnly());
    }
  }

  void publish(VolumeId volume, NodePublishVolumeRequest request) throws IOException {
    var _ = options(request.getVolumeCapability());
    Path staging = Path.of(request.getStagingTargetPath());
    Path target = Path.of(request.getTargetPath());
    MountEntry staged =
        at(volume, staging)
            .orElseThrow(() ->
                new RefusedException(
                    Kind.WRONG_STATE, "volume %s is not staged at '%s'", volume, staging));
    var _ = shares.endpoint(volume); // refuses a node that is no longer a client
    boolean readOnly = request.getReadonly() || staged.isReadOnly();
    Optional<MountEntry> published = at(volume, target);
    if (published.isPresent()) {
      if (published.get().isReadOnly() != readOnly) {
        throw new RefusedException(
            Kind.CONFLICT,
            "volume %s is already published at %s with different access",
            volume,
            target);
      }
      return;
    }
    Publishing.createTarget(target, false);
    if (readOnly == staged.isReadOnly()) {
      mounter.bind(staging, target, List.of());
    } else {
      bindReadOnly(volume, staging, target);
    }
  }

  /**
   * A second NFS mount would have its own page cache, and a direct bind would be writable at first.
   */
  private void bindReadOnly(VolumeId volume, Path staging, Path target) throws IOException {
    clearScratch(volume);
    try {
      mounter.bind(staging, Files.createDirectories(scratch(volume)), List.of("ro"));
      mounter.bind(scratch(volume), target, List.of());
    } finally {
      clearScratch(volume);
    }
  }

  private Path scratch(VolumeId volume) {
    return scratchDir.resolve("." + volume + ".nfs");
  }

  private void clearScratch(VolumeId volume) throws IOException {
    unmount(volume, scratch(volume));
    Files.deleteIfExists(scratch(volume));
  }

  void unstage(VolumeId volume, Path path) throws IOException {
    clearScratch(volume); // if a daemon died while it published
    unmount(volume, path);
  }

  void unpublish(VolumeId volume, Path target) throws IOException {
    unmount(volume, target);
    Publishing.removeTarget(target);
  }

  private void unmount(VolumeId volume, Path path) throws IOException {
    for (Optional<MountEntry> mount = at(volume, path);
        mount.isPresent();
        mount = at(volume, path)) {
      NfsClient.unmount(mount.get());
      log.info("event=nfs_unmounted volume={} path={}", volume, path);
    }
  }

  NodeGetVolumeStatsResponse stats(VolumeId volume, Path path) throws IOException {
    requireMounted(volume, path);
    NodeGetVolumeStatsResponse.Builder response = NodeGetVolumeStatsResponse.newBuilder();
    Optional<String> problem = shares.problem(volume);
    if (problem.isEmpty()) {
      try {
        Measuring.addUsage(response, Usage.of(STAT_TIMEOUT, path));
      } catch (CommandException failed) {
        problem = Optional.of("the NFS server does not respond: " + failed.getMessage());
      }
    }
    if (problem.isPresent()) {
      response.addUsageBuilder().setUnit(VolumeUsage.Unit.BYTES).setTotal(shares.sizeBytes(volume));
    }
    response
        .getVolumeConditionBuilder()
        .setAbnormal(problem.isPresent())
        .setMessage(problem.orElse("the NFS server responds"));
    return response.build();
  }

  void requireMounted(VolumeId volume, Path path) throws IOException {
    if (MountTable.read()
        .at(path)
        .filter(it -> NfsClient.isMountOf(volume.value(), it))
        .isEmpty()) {
      throw new RefusedException(Kind.NOT_FOUND, "volume %s is not mounted at %s", volume, path);
    }
  }

  private static List<String> options(VolumeCapability capability) {
    if (capability.hasBlock()) {
      throw new RefusedException(
          Kind.WRONG_STATE, "a shared volume cannot be used as a raw block device");
    }
    return NfsClient.options(capability.getMount().getMountFlagsList());
  }

  private static void mount(
      VolumeId volume,
      NodeShares.Endpoint endpoint,
      Path path,
      List<String> options,
      boolean readOnly)
      throws IOException {
    List<String> all =
        readOnly ? Stream.concat(options.stream(), Stream.of("ro")).toList() : options;
    if (!NfsClient.mount(endpoint.address(), endpoint.port(), volume.value(), path, all)) {
      throw new RefusedException(
          Kind.WRONG_STATE,
          "cannot mount shared volume %s: this node's kernel has no NFS 4.1 client. Install and"
              + " load its nfsv4 module, or run the pod on another node",
          volume);
    }
    log.info("event=nfs_mounted volume={} path={} options={}", volume, path, all);
  }

  private static Optional<MountEntry> at(VolumeId volume, Path path) throws IOException {
    Optional<MountEntry> mount = MountTable.read().at(path);
    if (mount.isPresent() && !NfsClient.isMountOf(volume.value(), mount.get())) {
      throw new RefusedException(
          Kind.WRONG_STATE, "%s has something else mounted: %s", path, mount.get().source());
    }
    return mount;
  }
}
