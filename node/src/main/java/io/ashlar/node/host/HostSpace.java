package io.ashlar.node.host;

import io.ashlar.control.v1.HostShortage;
import io.ashlar.memory.MemoryFileSystems;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Finds pool files that leave too little space on the file system of the kubelet or of the
 * container images. A file system that holds only the pool may be full. Blocking.
 */
public final class HostSpace {
  /** The kubelet's default eviction threshold for the file system of the images. */
  public static final int EVICTION_PERCENT = 15;

  record Figures(long freeBytes, long totalBytes) {}

  private final Optional<Path> kubeletDir;
  private final Function<Path, Figures> statfs;

  /**
   * @param kubeletDir any directory of the kubelet, if the node has one
   */
  public HostSpace(Optional<Path> kubeletDir) {
    this(kubeletDir, HostSpace::statfs);
  }

  HostSpace(Optional<Path> kubeletDir, Function<Path, Figures> statfs) {
    this.kubeletDir = kubeletDir;
    this.statfs = statfs;
  }

  private static Figures statfs(Path path) {
    File file = path.toFile();
    return new Figures(file.getUsableSpace(), file.getTotalSpace());
  }

  /** Empty for a device. */
  public Optional<HostShortage> shortage(Path disk) {
    if (!Files.isRegularFile(disk)) {
      return Optional.empty();
    }
    Figures host = statfs.apply(disk);
    if (host.freeBytes >= host.totalBytes / 100 * EVICTION_PERCENT) {
      return Optional.empty();
    }
    // A container's root has its own device number, but the size of the images' file system.
    for (Path system : List.of(Path.of("/"), kubeletDir.orElse(Path.of("/")))) {
      if (statfs.apply(system).totalBytes == host.totalBytes) {
        return Optional.of(
            HostShortage.newBuilder()
                .setFreeBytes(host.freeBytes)
                .setTotalBytes(host.totalBytes)
                .setKubelet(kubeletDir.isPresent())
                .build());
      }
    }
    return Optional.empty();
  }

  /** Test clusters accept pool files on a tmpfs. */
  public static boolean allowsPoolInMemory() {
    return Boolean.parseBoolean(System.getenv("ASHLAR_ALLOW_POOL_IN_MEMORY"));
  }

  /** Whether the disk is a pool file on a tmpfs that is not allowed. */
  public boolean isInMemory(Path disk) {
    return !allowsPoolInMemory() && Files.isRegularFile(disk) && MemoryFileSystems.contain(disk);
  }

  public static String describe(HostShortage shortage) {
    return "only %d%% of the host's file system is free, and a kubelet evicts pods below %d%%"
        .formatted(100 * shortage.getFreeBytes() / shortage.getTotalBytes(), EVICTION_PERCENT);
  }
}
