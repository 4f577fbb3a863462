package io.ashlar.sanity.observability;

import io.ashlar.sanity.cluster.CsiVolume;
import io.ashlar.sanity.cluster.DevCluster;
import io.ashlar.sanity.fixture.TestCluster;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/** Volumes with claims, and a light load on them. */
record SampleVolumes(DevCluster cluster) {
  static final long MIB = 1 << 20;

  /**
   * Claims are recorded only at the newest feature level, which a new cluster reaches in seconds.
   */
  static SampleVolumes on(TestCluster cluster) {
    return new SampleVolumes(cluster);
  }

  CsiVolume claim(String namespace, String name, long sizeBytes, int replicas)
      throws InterruptedException {
    return CsiVolume.create(
        cluster,
        "pvc-" + UUID.randomUUID(),
        sizeBytes,
        replicas,
        CsiVolume.BLOCK,
        Map.of("csi.storage.k8s.io/pvc/namespace", namespace, "csi.storage.k8s.io/pvc/name", name));
  }

  /** Attaches a volume and fills its start with incompressible data. */
  void fill(CsiVolume volume, String node, long bytes) throws IOException, InterruptedException {
    volume.attach(node);
    volume.mount(node);
    cluster.exec(
        node,
        "dd",
        "if=/dev/urandom",
        "of=" + volume.target(node),
        "bs=1M",
        "count=" + bytes / MIB,
        "oflag=direct");
  }

  /** Reads and writes the start of an attached volume until its node ends. */
  void load(CsiVolume volume, String node, long bytes, int iops) throws IOException {
    List<String> fio =
        List.of(
            "fio",
            "--name=load",
            "--filename=" + volume.target(node),
            "--direct=1",
            "--rw=randrw",
            "--rwmixread=67",
            "--bs=16k",
            "--size=" + bytes,
            "--rate_iops=" + iops + "," + iops / 2,
            "--rate_process=poisson",
            "--thread",
            "--time_based",
            "--runtime=900");
    new ProcessBuilder(cluster.execCommand(node, fio))
        .redirectErrorStream(true)
        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
        .start();
  }
}
