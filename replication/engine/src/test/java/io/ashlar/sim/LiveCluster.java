package io.ashlar.sim;

import io.ashlar.model.NodeId;
import io.ashlar.model.VolumeId;
import io.ashlar.protocol.Timing;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Three nodes with equal hardware and any number of volumes. Nothing fails at random here, so a run
 * can bound the time and the bytes that work takes.
 */
final class LiveCluster {
  static final long SECOND = SimCluster.SECOND;

  final SimEvents events = new SimEvents();
  final SimPool pool = new SimPool();
  final SimRng rng;
  final DiskProfile disk;
  final LinkProfile link;
  final long diskBytes;
  final Timing timing;
  final List<LiveNode> nodes = new ArrayList<>();
  private final List<String> log = new ArrayList<>();

  /** Whole frames in both directions, between resync targets and their sources. */
  long resyncBytes;

  long extentsDescribed;
  long comparisonBytes;
  long stamps;

  /** Each direction of a new connection is slower by up to this, so that others overtake it. */
  long skewNanosMax;

  private int volumes;

  /**
   * @param resyncExtentsPerSecond 0 for no limit
   */
  LiveCluster(SimRng rng, DiskProfile disk, LinkProfile link, long resyncExtentsPerSecond) {
    this(rng, disk, link, resyncExtentsPerSecond, 256L << 20);
  }

  LiveCluster(
      SimRng rng, DiskProfile disk, LinkProfile link, long resyncExtentsPerSecond, long diskBytes) {
    this.diskBytes = diskBytes;
    this.rng = rng;
    this.disk = disk;
    this.link = link;
    this.timing = Timing.DEFAULT.withResyncExtentsPerSecond(resyncExtentsPerSecond);
    pass(1);
    for (int i = 0; i < 3; i++) {
      nodes.add(new LiveNode(this, i));
      node(i).start();
    }
  }

  LiveNode node(int index) {
    return nodes.get(index);
  }

  LiveNode node(NodeId id) {
    return nodes.stream().filter(node -> node.id.equals(id)).findAny().orElseThrow();
  }

  /** A volume of 1 TiB on the first nodes, attached to the first. */
  LiveVolume volume(int replicas) {
    LiveVolume volume = new LiveVolume(this, nextVolumeId(), nodes.subList(0, replicas));
    volume.attach(node(0));
    return volume;
  }

  VolumeId nextVolumeId() {
    return new VolumeId("vol-" + volumes++);
  }

  void pass(int seconds) {
    events.runUntil(events.now() + seconds * SECOND);
  }

  /** Runs until the condition holds, but at most this long, and returns whether it does. */
  boolean within(int seconds, BooleanSupplier condition) {
    long end = events.now() + seconds * SECOND;
    while (!condition.getAsBoolean() && events.now() < end) {
      events.runUntil(events.now() + SECOND / 200);
    }
    return condition.getAsBoolean();
  }

  void await(String what, int seconds, BooleanSupplier condition) {
    expect(within(seconds, condition), what + " took over " + seconds + " s");
  }

  void atMost(String what, long actual, double limit) {
    expect(actual <= limit, what + ": " + actual + ", expected at most " + (long) limit);
  }

  void expect(boolean holds, String otherwise) {
    if (!holds) {
      List<String> last = log.subList(Math.max(0, log.size() - 12), log.size());
      throw new SimFailure(
          "%s on %s, %s%n%s".formatted(otherwise, disk, link, String.join("\n", last)));
    }
  }

  void log(VolumeId volume, String event) {
    log.add(events.now() / 1_000_000 + " ms " + volume + " " + event);
  }

  long logged(String event) {
    return log.stream().filter(line -> line.contains("event=" + event)).count();
  }
}
