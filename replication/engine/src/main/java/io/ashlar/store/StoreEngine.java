package io.ashlar.store;

import io.ashlar.model.ReplicaMeta;
import io.ashlar.model.VolumeId;
import java.util.Collection;
import java.util.Optional;

/** The replicas on the disks of a node. Loop thread only. */
public interface StoreEngine extends AutoCloseable {
  /** Receives disk failure notifications. */
  interface Listener {
    /** A disk with part of this volume's replica has failed. */
    void partLost(VolumeId volume);
  }

  /** Replaces the listener. */
  void listen(Listener listener);

  Collection<? extends ReplicaStore> replicas();

  Optional<? extends ReplicaStore> replica(VolumeId volume);

  /**
   * Durably creates an empty replica. The result is FAILED on a failed disk and NO_SPACE on a full
   * one.
   *
   * @throws IllegalStateException if the volume already has a replica here
   */
  void create(ReplicaMeta meta, ReplicaStore.Callback done);

  /** Durably deletes a replica; garbage collection reclaims its space. Idempotent. */
  void delete(VolumeId volume, ReplicaStore.Callback done);

  Space space();

  /** Whether no working disk is left. */
  boolean failed();

  /**
   * Space on the working disks, without those that are drained.
   *
   * @param freeBytes available to new writes
   * @param reservedBytes reserved by {@link ReplicaStore#reserve} and not yet used
   */
  record Space(long totalBytes, long freeBytes, long reservedBytes, long liveBytes) {}

  @Override
  void close();
}
