package io.ashlar.sanity.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.sanity.cluster.Commands;
import io.ashlar.sanity.cluster.CsiVolume;
import io.ashlar.sanity.fixture.Scenario;
import io.ashlar.sanity.health.FaultyCluster.Undo;
import java.util.List;
import org.junit.jupiter.api.Test;

/** {@code volume diagnose} tells the causes of slowness apart, on emulated hard disks. */
@Scenario
final class DiagnoseTest {
  private FaultyCluster cluster;

  @Test
  void namesADiskALimitANeighbourAndALink() throws Exception {
    cluster = new FaultyCluster(2, "--disk-profile", "hdd", "--disk-size", "1G");
    CsiVolume db = cluster.volume("db", "node1", 1);
    CsiVolume batch = cluster.volume("batch", "node1", 0);
    for (CsiVolume volume : List.of(db, batch)) {
      Commands.run(
          60,
          List.of(
              "dd",
              "if=/dev/urandom",
              "of=" + volume.device("node1"),
              "bs=1M",
              "count=16",
              "oflag=direct",
              "conv=fsync"));
    }
    expect("idle", "no I/O");
    try (Undo _ = cluster.load(db, "node1", "--rw=randread")) {
      expect("disk", "node1/disk of node1");
      try (Undo _ = cluster.load(batch, "node1", "--rw=randread --bs=256k --numjobs=8")) {
        expect("neighbour", "volume batch");
      }
      cluster.ashlar("volume set db iops-limit=10");
      expect("limit", "limit");
      cluster.ashlar("volume set db iops-limit=0");
    }
    try (Undo _ = cluster.load(db, "node1", "--rw=randwrite");
        Undo _ = cluster.fault("heal", "delay", "node2", "20")) {
      expect("link", "link to node2");
    }
    assertThat(cluster.diskMetric("node1", "ashlar_disk_io_seconds_bucket").orElseThrow())
        .isPositive();
    assertThat(
            cluster.metric("node1", "ashlar_link_round_trip_seconds_bucket", "node2").orElseThrow())
        .isPositive();
  }

  /** The verdict must hold for a second measurement. */
  private void expect(String bottleneck, String words) throws Exception {
    cluster.await("/volumes/db/diagnosis", it -> it.path("bottleneck").asText().equals(bottleneck));
    String output = cluster.ashlar("volume diagnose db");
    System.out.println(output);
    assertThat(output.lines().toList().getLast()).contains(words);
  }
}
