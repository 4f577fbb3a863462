package io.ashlar.controller.sim;

import io.ashlar.control.v1.Pool;
import io.ashlar.model.VolumeId;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** The disks of one class on a model node. */
final class ModelPool {
  final String diskClass;
  long capacityBytes;
  final SortedMap<VolumeId, ModelReplica> replicas = new TreeMap<>();

  /** Its disks are unplugged: the node reports it as failed, and none of its replicas. */
  boolean unplugged;

  /** Since when a disk completes no request. The node still lists its replicas. */
  Optional<Long> hungSinceNanos = Optional.empty();

  private long usedBytes = -1;

  ModelPool(String diskClass, long capacityBytes) {
    this.diskClass = diskClass;
    this.capacityBytes = capacityBytes;
  }

  void changed() {
    usedBytes = -1;
  }

  long usedBytes() {
    if (usedBytes < 0) {
      usedBytes = replicas.values().stream().mapToLong(ModelReplica::bytes).sum();
    }
    return usedBytes;
  }

  Pool report() {
    Pool.Builder pool = Pool.newBuilder().setName(diskClass).setFailed(unplugged);
    return unplugged
        ? pool.build()
        : pool.setTotalBytes(capacityBytes).setFreeBytes(capacityBytes - usedBytes()).build();
  }

  @Override
  public String toString() {
    return "%s %d%%%s"
        .formatted(diskClass, 100 * usedBytes() / capacityBytes, unplugged ? " unplugged" : "");
  }
}
