package io.ashlar.sanity.kubernetes;

import io.ashlar.sanity.cluster.Commands;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Loop devices as the zonal disks of the class "cloud". Every test node can open them. */
final class CloudDisks implements AutoCloseable {
  static final String ZONE = "topology.kubernetes.io/zone=one";

  private final Kube kube;
  private final Path directory;
  private final List<String> devices = new ArrayList<>();

  CloudDisks(Kube kube, Path directory) {
    this.kube = kube;
    this.directory = directory;
  }

  void create(int count, String size) throws IOException, InterruptedException {
    kube.apply(
        """
        apiVersion: storage.k8s.io/v1
        kind: StorageClass
        metadata: {name: cloud}
        provisioner: kubernetes.io/no-provisioner
        volumeBindingMode: WaitForFirstConsumer
        allowVolumeExpansion: true
        """);
    for (int index = 0; index < count; index++) {
      run("truncate", "--size", size, file(index));
      devices.add(run("losetup", "--find", "--show", file(index)).strip());
      kube.apply(
          """
          apiVersion: v1
          kind: PersistentVolume
          metadata: {name: cloud-%d}
          spec:
            storageClassName: cloud
            capacity: {storage: %si}
            accessModes: [ReadWriteOnce]
            volumeMode: Block
            local: {path: %s}
            nodeAffinity:
              required:
                nodeSelectorTerms: [{matchExpressions: [{key: topology.kubernetes.io/zone, operator: In, values: [one]}]}]
          """
              .formatted(index, size, devices.getLast()));
    }
  }

  /** What the cloud's resizer does. */
  void grow(String size) throws IOException, InterruptedException {
    for (int index = 0; index < devices.size(); index++) {
      run("truncate", "--size", size, file(index));
      run("losetup", "--set-capacity", devices.get(index));
    }
  }

  private String file(int index) {
    return directory.resolve("disk" + index).toString();
  }

  private static String run(String... command) throws IOException, InterruptedException {
    return Commands.run(30, List.of(command));
  }

  /** A kubelet stacks a loop device on each block volume, and a power-off leaves it behind. */
  @Override
  public void close() throws IOException {
    try {
      for (String device : devices) {
        for (String stacked : run("losetup", "-n", "-O", "NAME", "-j", device).lines().toList()) {
          run("losetup", "--detach", stacked.strip());
        }
        run("losetup", "--detach", device);
      }
    } catch (InterruptedException ended) {
      Thread.currentThread().interrupt();
    }
  }
}
