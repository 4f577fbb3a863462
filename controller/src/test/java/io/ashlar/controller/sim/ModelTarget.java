package io.ashlar.controller.sim;

import io.ashlar.backup.Manifest;
import io.ashlar.model.VolumeId;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** A backup repository, which several clusters may share. */
final class ModelTarget {
  final Map<String, Manifest> manifests = new TreeMap<>();
  final Map<String, String> decisions = new HashMap<>();

  // By backup id.
  final Map<String, Long> storedBytes = new HashMap<>();
  final Map<String, Long> tokens = new HashMap<>();
  final Set<String> damaged = new TreeSet<>();

  /** Oldest first. */
  List<Manifest> of(VolumeId volume) {
    return manifests.values().stream()
        .filter(it -> it.volume().id().equals(volume.value()))
        .sorted(Comparator.comparingInt(it -> it.snapshot().number()))
        .toList();
  }

  /** Intact, with the rest of its group. */
  boolean isUsable(Manifest backup) {
    return manifests.values().stream()
            .filter(it -> it.group().equals(backup.group()) && !damaged.contains(it.id()))
            .count()
        >= backup.groupSize();
  }
}
