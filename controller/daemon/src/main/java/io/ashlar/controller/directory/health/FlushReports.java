package io.ashlar.controller.directory.health;

import io.ashlar.controller.state.FlushMark;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.model.Membership;
import io.ashlar.model.NodeId;
import io.ashlar.model.Version;
import io.ashlar.model.VolumeId;
import io.ashlar.model.VolumeNodes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/**
 * The versions that coordinators have reported as flushed. They come with the heartbeats, because
 * steady I/O must not write to the volumes' records. Thread-safe.
 */
public final class FlushReports {
  private record Report(NodeId by, FlushMark mark) {}

  private final Map<VolumeId, Report> reports = new ConcurrentHashMap<>();

  /** Ignores a node that has no part in the volume, and a version that it cannot have yet. */
  public void report(NodeId by, VolumeRecord volume, long version) {
    Membership membership = volume.membership();
    if (VolumeNodes.of(membership).contains(by) && Version.epoch(version) <= membership.epoch()) {
      add(by, new FlushMark(volume.id(), version));
    }
  }

  /** Adds a report that was checked before it was stored. */
  public void add(NodeId by, FlushMark mark) {
    reports.merge(
        mark.volume(),
        new Report(by, mark),
        (old, now) -> now.mark.version() > old.mark.version() ? now : old);
  }

  /** The record, raised to what has been reported since it was written. */
  public VolumeRecord applyTo(VolumeRecord volume) {
    Report report = reports.get(volume.id());
    Membership membership = volume.membership();
    // A report can be ahead of a record that was restored from a backup.
    if (report == null || Version.epoch(report.mark.version()) > membership.epoch()) {
      return volume;
    }
    Membership known =
        membership.withDurable(membership.durable().withFlushed(report.mark.version()));
    return known.equals(membership) ? volume : volume.withMembership(known);
  }

  /** Drops the obsolete reports, and returns the others by the node that made them. */
  public Map<NodeId, List<FlushMark>> prune(Predicate<FlushMark> isObsolete) {
    Map<NodeId, List<FlushMark>> byNode = new TreeMap<>();
    for (Report report : new TreeMap<>(reports).values()) {
      if (isObsolete.test(report.mark)) {
        reports.remove(report.mark.volume(), report);
      } else {
        byNode.computeIfAbsent(report.by, _ -> new ArrayList<>()).add(report.mark);
      }
    }
    return byNode;
  }
}
