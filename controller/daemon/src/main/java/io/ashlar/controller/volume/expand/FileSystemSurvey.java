package io.ashlar.controller.volume.expand;

import com.google.common.collect.Maps;
import io.ashlar.controller.cluster.Cluster;
import io.ashlar.controller.directory.telemetry.NodeStats;
import io.ashlar.controller.metadata.Records.Versioned;
import io.ashlar.controller.platform.FileSystemUse;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.state.VolumeUse;
import io.ashlar.model.NodeId;
import io.ashlar.model.VolumeId;
import io.ashlar.model.VolumeParameter;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Samples the file systems of the attached volumes, with one request to each node. Every controller
 * runs it, so that each can report them. Thread-safe.
 */
public final class FileSystemSurvey {
  private static final Predicate<VolumeRecord> WATCHED =
      it ->
          (it.spec().settings().containsKey(VolumeParameter.AUTO_EXPAND.key())
                  || !it.spec().uses().stream().allMatch(VolumeUse::block))
              && it.visible()
              && it.membership().attachment().isPresent();

  /** A file system that has reached its threshold. */
  record Due(VolumeRecord volume, ExpandRule rule, FileSystemUse use) {}

  private final Cluster cluster;
  private final NodeStats stats;
  private volatile Map<VolumeId, FileSystemUse> samples = Map.of();

  public FileSystemSurvey(Cluster cluster, NodeStats stats) {
    this.cluster = cluster;
    this.stats = stats;
  }

  public void step() {
    Map<NodeId, List<VolumeId>> byNode = new TreeMap<>();
    watched()
        .forEach(it -> byNode.computeIfAbsent(nodeOf(it), _ -> new ArrayList<>()).add(it.id()));
    List<Supplier<Map<VolumeId, FileSystemUse>>> calls = new ArrayList<>();
    byNode.forEach((node, volumes) -> calls.add(() -> stats.fileSystems(node, volumes)));
    Map<VolumeId, FileSystemUse> all = new HashMap<>();
    if (!calls.isEmpty()) {
      cluster.platform().concurrently(calls, _ -> false).forEach(all::putAll);
    }
    samples = all;
  }

  private Stream<VolumeRecord> watched() {
    return cluster.volumes().cached().where(WATCHED).stream().map(Versioned::value);
  }

  private static NodeId nodeOf(VolumeRecord volume) {
    return volume.membership().attachment().orElseThrow().node();
  }

  /** By the last samples, fullest first. */
  List<Due> due() {
    Map<VolumeId, FileSystemUse> last = samples;
    return watched()
        .flatMap(it -> dueIn(it, last).stream())
        .sorted(
            Comparator.comparingDouble((Due it) -> -it.use().percent())
                .thenComparing(it -> it.volume().id()))
        .toList();
  }

  /** By a new sample. Blocks. */
  Optional<Due> confirm(Due due) {
    VolumeRecord volume = due.volume();
    return dueIn(volume, stats.fileSystems(nodeOf(volume), List.of(volume.id())));
  }

  private static Optional<Due> dueIn(VolumeRecord volume, Map<VolumeId, FileSystemUse> samples) {
    return Optional.ofNullable(samples.get(volume.id()))
        .flatMap(use ->
            ExpandRule.of(volume.spec().settings())
                .filter(rule -> rule.isDue(use))
                .map(rule -> new Due(volume, rule, use)));
  }

  /** The file systems that have no space or no inodes left, by the last samples. */
  public Map<VolumeId, FileSystemUse> full() {
    return Maps.filterValues(samples, use -> use.shortage().isPresent());
  }

  /** The volumes that fill up in spite of their rule. */
  public List<VolumeRecord> overdue() {
    return due().stream().filter(it -> it.rule().isOverdue(it.use())).map(Due::volume).toList();
  }
}
