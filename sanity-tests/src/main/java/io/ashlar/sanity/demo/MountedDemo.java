package io.ashlar.sanity.demo;

import static io.ashlar.sanity.cluster.Report.secondsSince;

import io.ashlar.sanity.cluster.Copies;
import io.ashlar.sanity.cluster.CsiVolume;
import io.ashlar.sanity.cluster.DevCluster;
import io.ashlar.sanity.cluster.Load;
import io.ashlar.sanity.cluster.Removals;
import io.ashlar.sanity.cluster.Removals.Removal;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.management.OperatingSystemMXBean;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/**
 * One mounted volume with three replicas, under a load that checks every write, while a replica's
 * node, the attached node's daemon and its network fail one after the other.
 */
final class MountedDemo {
  private static final int COPIES = 3;
  private static final long SIZE_BYTES = 256L << 20;
  private static final long STALL_SECONDS_MAX = 60;

  /** What docs/reference/guarantees.md gives for a restart of the daemon. */
  private static final double USUAL_RESTART_SECONDS = 2;

  private static final String OLD = "node1";
  private static final String NEW = "node2";
  private static final String REPLICA = "node3";

  /** The evictions that the fenced node attempts. They no longer reach the record. */
  private static final Set<Removal> REFUSED_EVICTIONS =
      Set.of(new Removal(OLD, NEW), new Removal(OLD, REPLICA));

  private final DevCluster cluster;
  private final Removals removals;
  private final Narrator narrator;
  private CsiVolume volume;
  private Copies copies;
  private Load load;
  private String checksum;

  MountedDemo(DevCluster cluster, Removals removals, Narrator narrator) {
    this.narrator = narrator;
    this.cluster = cluster;
    this.removals = removals;
  }

  void run() throws IOException, InterruptedException {
    provision();
    replicaNodeDies();
    consumerDaemonDies();
    consumerIsCutOff();
    compare();
    moveAsPlanned();
    volume.detach(OLD);
    volume.delete();
    removals.none();
  }

  private static void require(boolean holds, String otherwise) throws IOException {
    if (!holds) {
      throw new IOException(otherwise);
    }
  }

  private Path loadFile(String node) {
    return volume.target(node).resolve("load");
  }

  private void provision() throws IOException, InterruptedException {
    narrator.begin(
        "A volume with three replicas",
        "It is mounted as ext4 on node1, where an application writes and syncs numbered records.");
    long started = System.nanoTime();
    volume = CsiVolume.create(cluster, "demo", SIZE_BYTES, COPIES - 1, CsiVolume.EXT4);
    copies = new Copies(cluster, volume.id());
    volume.attach(OLD);
    volume.mount(OLD);
    narrator.applicationSaw("a file system, %.1f s after it asked for one", secondsSince(started));
    var _ =
        inVolume(OLD, "head -c 33554432 /dev/urandom > a && head -c 4097 /dev/urandom > b && sync");
    checksum = checksums(OLD);
    load = Load.start(cluster, OLD, loadFile(OLD), 0);
    load.await(50, STALL_SECONDS_MAX);
    load.takeLongestGapSeconds();
    removals.none();
  }

  private String checksums(String node) throws IOException, InterruptedException {
    return inVolume(node, "sha256sum a b");
  }

  private String inVolume(String node, String script) throws IOException, InterruptedException {
    return cluster.exec(node, "sh", "-c", "cd " + volume.target(node) + " && " + script);
  }

  private void replicaNodeDies() throws IOException, InterruptedException {
    narrator.begin(
        "A replica's node loses power",
        "node3 is powered off. Writes wait until node1 evicts its replica from the in-sync set.");
    cluster.act("poweroff", REPLICA);
    load.await(200, STALL_SECONDS_MAX);
    reportStall();
    narrator.note("Another 96 MiB are written, and then node3 starts again.");
    var _ = inVolume(OLD, "head -c 100663296 /dev/urandom > c && sync");
    long started = System.nanoTime();
    cluster.act("start", REPLICA);
    Copies.Resync resync = copies.awaitInSync(OLD, COPIES);
    narrator.note(
        "Its replica is in sync after %.1f s. The resync copied only what it had missed: %s.",
        secondsSince(started), resync);
    removals.during("it was off", Set.of(new Removal(OLD, REPLICA)), Set.of());
    load.takeLongestGapSeconds();
  }

  private double reportStall() throws IOException {
    double stall = load.takeLongestGapSeconds();
    require(load.errors() == 0, "the load saw an error: " + load.lastError());
    narrator.applicationSaw("a stall of %.1f s, and no error", stall);
    return stall;
  }

  private void consumerDaemonDies() throws IOException, InterruptedException {
    narrator.begin(
        "The node daemon crashes",
        "The daemon on node1 gets SIGKILL. The device holder keeps the mount until it has"
            + " restarted.");
    cluster.act("kill", OLD);
    load.await(200, STALL_SECONDS_MAX);
    if (reportStall() > USUAL_RESTART_SECONDS) {
      OperatingSystemMXBean machine = ManagementFactory.getOperatingSystemMXBean();
      narrator.note(
          "The stall is the start of a JVM. An installed node has a start-up cache, and its stall"
              + " is in%ndocs/reference/guarantees.md. The demo records no such cache, and this"
              + " machine has a load of %.1f on %d cores.",
          machine.getSystemLoadAverage(), machine.getAvailableProcessors());
    }
    var _ = copies.awaitInSync(OLD, COPIES);
    removals.none();
  }

  private void consumerIsCutOff() throws IOException, InterruptedException {
    narrator.begin(
        "The application's node is cut off",
        "node1 loses its network. The controller fences it, and the application restarts on"
            + " node2.");
    try (Load cutOff = load) {
      long cutAt = System.nanoTime();
      cluster.act("cut", OLD);
      volume.detach(OLD);
      final double fenced = secondsSince(cutAt);
      volume.attach(NEW);
      volume.mount(NEW);
      long seen = Load.check(cluster, NEW, loadFile(NEW));
      long promised = cutOff.last();
      require(seen >= promised, "record " + promised + " was acknowledged, " + seen + " is there");
      load = Load.start(cluster, NEW, loadFile(NEW), seen + 1);
      load.await(1, STALL_SECONDS_MAX);
      narrator.applicationSaw(
          "every synced record, and wrote again %.1f s after the cut", secondsSince(cutAt));
      narrator.note(
          "Fencing took %.1f s of that. Kubernetes would first need time to notice the loss.",
          fenced);
      removals.during("it was cut off", Set.of(new Removal(NEW, OLD)), REFUSED_EVICTIONS);
      narrator.begin(
          "The fenced node returns",
          "node1 gets its network back, and the application's old instance there still tries to"
              + " write.");
      cluster.act("heal", OLD);
      oldWriterFails(cutOff, seen);
    }
    awaitHealed(System.nanoTime());
  }

  /**
   * While it is cut off the old node can only wait; with its link it learns that it was fenced. At
   * most the one record that was on its way may be there beyond what was acknowledged.
   */
  private void oldWriterFails(Load cutOff, long seen) throws IOException, InterruptedException {
    long started = System.nanoTime();
    long until = started + STALL_SECONDS_MAX * 1_000_000_000L;
    while (cutOff.errors() == 0 && System.nanoTime() < until) {
      Thread.sleep(100);
    }
    require(cutOff.errors() > 0, "the writer on the old node got no error");
    require(cutOff.last() <= seen, "record " + cutOff.last() + " was acknowledged after the fence");
    require(seen <= cutOff.last() + 1, "the old node wrote " + seen + " past " + cutOff.last());
    narrator.applicationSaw("errors in the old instance, which could not write after the fence");
  }

  private void awaitHealed(long started) throws IOException, InterruptedException {
    Copies.Resync resync = copies.awaitInSync(NEW, COPIES);
    narrator.note(
        "The replica on node1 is in sync after %.1f s. Its resync copied %s.",
        secondsSince(started), resync);
    removals.during("it did not know that it was fenced", Set.of(), REFUSED_EVICTIONS);
    volume.unmount(OLD);
    load.await(50, STALL_SECONDS_MAX);
  }

  private void compare() throws IOException, InterruptedException {
    narrator.begin(
        "Verification",
        "The application reads everything back, and the three replicas are compared.");
    long acknowledged = load.last();
    load.close();
    String after = checksums(NEW);
    require(after.equals(checksum), "files changed: " + checksum + " became " + after);
    long there = Load.check(cluster, NEW, loadFile(NEW));
    require(there >= acknowledged, "record " + acknowledged + " is lost, " + there + " is there");
    volume.unmount(NEW);
    Copies.awaitSampleAfter(System.nanoTime());
    var _ = copies.awaitInSync(NEW, COPIES);
    copies.requireIdentical(List.of(OLD, NEW, REPLICA));
    narrator.applicationSaw(
        "its data intact after %d synced writes, on identical replicas", there + 1);
  }

  /** As when Kubernetes drains a node: no fence is needed, and no lease has to expire. */
  private void moveAsPlanned() throws IOException, InterruptedException {
    narrator.begin(
        "A planned move", "As in a drain, the volume is unmounted on node2 and mounted on node1.");
    volume.mount(NEW);
    var _ = inVolume(NEW, "echo here > where && sync where");
    long stopped = System.nanoTime();
    volume.unmount(NEW);
    volume.detach(NEW);
    volume.attach(OLD);
    volume.mount(OLD);
    var _ = inVolume(OLD, "grep -q here where && echo there > where && sync where");
    narrator.applicationSaw(
        "a pause of %.1f s between its last write and its next", secondsSince(stopped));
    volume.unmount(OLD);
  }
}
