package io.ashlar.node.agent;

import io.ashlar.control.v1.VolumeProblem;
import io.ashlar.control.v1.VolumeProblem.Kind;
import io.ashlar.env.Clock;
import io.ashlar.model.VolumeId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Stream;

/**
 * The volume problems that this node reports. The engine repeats its events every 30 s while a
 * problem lasts, so one that is not repeated expires. Thread-safe, and never blocks the data loop.
 */
public final class VolumeProblems {
  /** Bounded for each kind, so that one kind cannot crowd out another. */
  static final int PER_KIND_MAX = 128;

  static final int DETAIL_CHARS_MAX = 200;

  private static final Duration RETENTION = Duration.ofSeconds(75);

  private static final Duration SAMPLED_RETENTION = Duration.ofSeconds(3);

  private record Report(VolumeProblem problem, long expiresAt) {}

  private final Clock clock;
  private final Map<VolumeId, Report> outOfSpace = new ConcurrentSkipListMap<>();
  private final Map<VolumeId, Report> dataLost = new ConcurrentSkipListMap<>();

  private final Map<VolumeId, Report> stalled = new ConcurrentSkipListMap<>();
  private final Map<VolumeId, Report> unverifiedTails = new ConcurrentSkipListMap<>();

  public VolumeProblems(Clock clock) {
    this.clock = clock;
  }

  void outOfSpace(VolumeId volume, String detail) {
    outOfSpace.put(volume, report(problem(volume, Kind.OUT_OF_SPACE, detail), RETENTION));
  }

  /**
   * To be repeated every second while it lasts. Keeps the engine's detail, which names the node.
   */
  public void waitsForSpace(VolumeId volume) {
    outOfSpace.compute(
        volume,
        (_, known) ->
            report(
                known == null
                    ? problem(volume, Kind.OUT_OF_SPACE, "a pool is full")
                    : known.problem,
                SAMPLED_RETENTION));
  }

  void dataLost(VolumeId volume, String detail) {
    dataLost.put(volume, report(problem(volume, Kind.DATA_LOST, detail), RETENTION));
  }

  void tailUnverified(VolumeId volume, String detail) {
    unverifiedTails.put(volume, report(problem(volume, Kind.TAIL_UNVERIFIED, detail), RETENTION));
  }

  /** To be repeated every second while it lasts. */
  public void stalled(VolumeId volume, String detail) {
    stalled.put(volume, report(problem(volume, Kind.STALLED, detail), SAMPLED_RETENTION));
  }

  private Report report(VolumeProblem problem, Duration retention) {
    return new Report(problem, clock.nanos() + retention.toNanos());
  }

  /** Most severe kind first, then by volume. */
  List<VolumeProblem> current(Map<VolumeId, String> deadMounts) {
    Stream<VolumeProblem> mounts =
        new TreeMap<>(deadMounts)
            .entrySet().stream()
                .map(mount -> problem(mount.getKey(), Kind.DEAD_MOUNT, mount.getValue()));
    return Stream.of(
            unexpired(dataLost),
            mounts,
            unexpired(outOfSpace),
            unexpired(stalled),
            unexpired(unverifiedTails))
        .flatMap(kind -> kind.limit(PER_KIND_MAX))
        .toList();
  }

  private Stream<VolumeProblem> unexpired(Map<VolumeId, Report> reports) {
    long now = clock.nanos();
    reports.values().removeIf(report -> report.expiresAt <= now);
    return reports.values().stream().map(Report::problem);
  }

  private static VolumeProblem problem(VolumeId volume, Kind kind, String detail) {
    return VolumeProblem.newBuilder()
        .setVolumeId(volume.value())
        .setKind(kind)
        .setDetail(detail.substring(0, Math.min(detail.length(), DETAIL_CHARS_MAX)))
        .build();
  }
}
