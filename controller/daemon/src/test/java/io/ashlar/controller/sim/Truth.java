package io.ashlar.controller.sim;

import io.ashlar.controller.state.Rewind;
import io.ashlar.model.VolumeId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** What really happened to a volume, whatever the records say. */
final class Truth {
  final VolumeId id;
  final ModelContent content = new ModelContent();

  /** Counts acknowledged writes; a replica has all data if its count is the same. */
  long writes;

  /** By the count of writes, when that write was acknowledged, on the controllers' clock. */
  final Map<Long, Long> writeMillis = new HashMap<>();

  /** The same times, by the version of the write. */
  final NavigableMap<Long, Long> versionMillis = new TreeMap<>();

  /** Whether its user still wants the data. */
  boolean wanted = true;

  /** Bytes that the application has yet to add. */
  long growthBytes;

  /**
   * An ended rewind whose pending rollback a user has requested again. That request holds no pods:
   * it yields to a mount, which rolls back first.
   */
  Optional<Rewind> continuedByHand = Optional.empty();

  final List<ModelReplica> replicas = new ArrayList<>();

  Truth(VolumeId id) {
    this.id = id;
  }

  /** Also on nodes that are down. */
  Stream<ModelReplica> good() {
    return replicas.stream().filter(this::isGood);
  }

  boolean isGood(ModelReplica replica) {
    return replica.writes == writes;
  }

  @Override
  public String toString() {
    return "%s writes=%d %s".formatted(id, writes, replicas);
  }
}
