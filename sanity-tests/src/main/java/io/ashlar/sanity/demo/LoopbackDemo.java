package io.ashlar.sanity.demo;

import static io.ashlar.sanity.cluster.Report.secondsSince;

import io.ashlar.sanity.cluster.Copies;
import io.ashlar.sanity.cluster.CsiVolume;
import io.ashlar.sanity.cluster.DevCluster;
import io.ashlar.sanity.cluster.NbdExport;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Random;

/** The demo without privileges: replication and a failover, with I/O through the NBD sockets. */
final class LoopbackDemo {
  private static final int MIB = 1 << 20;
  private static final int SIZE_MIB = 32;
  private static final List<String> NODES = List.of("node1", "node2", "node3");

  private final DevCluster cluster;
  private final Narrator narrator;
  private final CsiVolume volume;
  private final byte[][] acknowledged = new byte[SIZE_MIB][MIB];
  private final Random random = new Random();

  LoopbackDemo(DevCluster cluster, Narrator narrator) throws InterruptedException {
    this.narrator = narrator;
    this.cluster = cluster;
    volume =
        CsiVolume.create(cluster, "demo", (long) SIZE_MIB * MIB, NODES.size() - 1, CsiVolume.BLOCK);
  }

  void run() throws IOException, InterruptedException {
    replicate();
    failOver();
    resync();
    volume.unstage("node2");
    volume.detach("node2");
    volume.delete();
  }

  private void replicate() throws IOException, InterruptedException {
    narrator.begin(
        "A volume with three replicas", "An application on node1 writes and flushes random data.");
    volume.attach("node1");
    volume.stage("node1");
    write("node1", SIZE_MIB);
    verifyReplicas("node1");
    narrator.applicationSaw("%d MiB acknowledged, and every replica has them", SIZE_MIB);
  }

  private void failOver() throws IOException, InterruptedException {
    narrator.begin(
        "The application's node dies",
        "node1 is killed after more writes. The controller fences it, and the application restarts"
            + " on node2.");
    write("node1", SIZE_MIB / 2);
    long started = System.nanoTime();
    cluster.act("poweroff", "node1");
    volume.detach("node1");
    volume.attach("node2");
    volume.stage("node2");
    verify("node2", volume.id());
    narrator.applicationSaw(
        "every acknowledged write, %.1f s after the crash", secondsSince(started));
  }

  private void resync() throws IOException, InterruptedException {
    narrator.begin(
        "The dead node returns",
        "The application writes on node2. Then node1 starts, and its replica resyncs what it has"
            + " missed.");
    write("node2", SIZE_MIB / 4);
    long started = System.nanoTime();
    cluster.act("start", "node1");
    verifyReplicas("node2");
    narrator.applicationSaw(
        "no error; all replicas had its data after %.1f s", secondsSince(started));
  }

  private void write(String node, int mebibytes) throws IOException {
    try (NbdExport export = open(node, volume.id())) {
      for (int i = 0; i < mebibytes; i++) {
        random.nextBytes(acknowledged[i]);
        export.writeDurably((long) i * MIB, acknowledged[i]);
      }
    }
  }

  private void verifyReplicas(String attached) throws IOException, InterruptedException {
    Copies.awaitSampleAfter(System.nanoTime());
    var _ = new Copies(cluster, volume.id()).awaitInSync(attached, NODES.size());
    for (String node : NODES) {
      verify(node, "replica/" + volume.id());
    }
  }

  private void verify(String node, String name) throws IOException {
    try (NbdExport export = open(node, name)) {
      for (int i = 0; i < SIZE_MIB; i++) {
        if (!Arrays.equals(export.read((long) i * MIB, MIB), acknowledged[i])) {
          throw new IOException("%s on %s has wrong data in MiB %d".formatted(name, node, i));
        }
      }
    }
  }

  private NbdExport open(String node, String name) throws IOException {
    return new NbdExport(cluster, node, name);
  }
}
