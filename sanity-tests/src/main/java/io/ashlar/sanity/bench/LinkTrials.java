package io.ashlar.sanity.bench;

import static io.ashlar.sanity.bench.Testbed.CLIENT;

import io.ashlar.csi.v1.CreateVolumeRequest;
import io.ashlar.csi.v1.VolumeContentSource;
import io.ashlar.sanity.cluster.CsiVolume;
import io.ashlar.sanity.cluster.DevCluster;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/** The cells that read through a chain of linked clones, each of which has changed 1%. */
final class LinkTrials {
  private final Testbed testbed;
  private final Subject subject;
  private final List<CsiVolume> chain = new ArrayList<>();

  LinkTrials(Testbed testbed, Subject subject) {
    this.testbed = testbed;
    this.subject = subject;
  }

  Trial readsThrough(int links) throws IOException, InterruptedException {
    DevCluster cluster = testbed.cluster(subject);
    long bytes = testbed.sizeBytes();
    if (chain.isEmpty()) {
      chain.add(Testbed.volume(cluster, subject + "-linked-0", bytes, 1, CsiVolume.BLOCK));
      new Bench(List.of(Testbed.device(cluster, chain.getFirst(), CLIENT)), bytes).fill();
    }
    while (chain.size() <= links) {
      chain.add(linkedClone(cluster, chain.getLast()));
      LargeTrials.onePass(
          Testbed.device(cluster, chain.getLast(), CLIENT),
          bytes,
          "--rw=randwrite",
          "--bs=64k",
          "--randrepeat=0",
          "--io_size=" + bytes / 100);
    }
    Target clone = Testbed.device(cluster, chain.get(links), CLIENT);
    return seconds -> Bench.measure(Workload.RANDOM_READ_32, clone, bytes, seconds, List.of());
  }

  private CsiVolume linkedClone(DevCluster cluster, CsiVolume source)
      throws IOException, InterruptedException {
    VolumeContentSource.Builder content = VolumeContentSource.newBuilder();
    content.getVolumeBuilder().setVolumeId(source.id());
    CsiVolume clone =
        CsiVolume.create(
            cluster,
            CreateVolumeRequest.newBuilder()
                .setName(subject + "-linked-" + chain.size())
                .addVolumeCapabilities(CsiVolume.capability(CsiVolume.BLOCK))
                .setVolumeContentSource(content)
                .putParameters("ashlar.io/replicas", "0")
                .putParameters("ashlar.io/clone-mode", "linked"));
    clone.attach(CLIENT);
    clone.mount(CLIENT);
    return clone;
  }
}
