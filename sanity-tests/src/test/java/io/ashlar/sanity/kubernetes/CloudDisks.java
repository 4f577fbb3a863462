package io.ashlar.sanity.kubernetes;

import io.ashlar.csi.server.CallInterceptor;
import io.ashlar.csi.server.CallObserver;
import io.ashlar.csi.server.CsiEndpoint;
import io.ashlar.csi.server.CsiServer;
import io.grpc.BindableService;
import io.grpc.Status;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The class "cloud": a {@link CloudDriver} behind the real sidecars, so that Kubernetes itself
 * decides when a disk is attached and detached.
 */
final class CloudDisks implements AutoCloseable {
  private final Kube kube;
  private final Path socket;
  private final CloudDriver driver;
  private final Map<Path, CsiServer> servers = new HashMap<>();
  private final List<Process> sidecars = new ArrayList<>();

  CloudDisks(Kube kube, Path directory) {
    this.kube = kube;
    socket = directory.resolve("csi.sock");
    driver = new CloudDriver(kube, directory);
  }

  void start() throws IOException, InterruptedException {
    kube.apply(
        """
        apiVersion: storage.k8s.io/v1
        kind: CSIDriver
        metadata: {name: %1$s}
        spec: {attachRequired: true}
        ---
        apiVersion: storage.k8s.io/v1
        kind: StorageClass
        metadata: {name: cloud}
        provisioner: %1$s
        reclaimPolicy: Retain
        volumeBindingMode: WaitForFirstConsumer
        allowVolumeExpansion: true
        """
            .formatted(CloudDriver.NAME));
    serve(socket, driver.controllerPlugin());
    for (String sidecar : List.of("csi-provisioner", "csi-attacher", "csi-resizer")) {
      sidecars.add(kube.startController(sidecar, "--csi-address=" + socket, "--timeout=2m"));
    }
    for (String node : kube.allNodes()) {
      startNodePlugin(node);
    }
  }

  /** Also for a machine that was wiped. */
  void startNodePlugin(String node) throws IOException {
    Path registry = Files.createDirectories(kube.onNode(node, "/var/lib/kubelet/plugins_registry"));
    serve(registry.resolve("cloud.sock"), driver.nodePlugin(node));
  }

  private void serve(Path path, List<BindableService> services) throws IOException {
    if (servers.containsKey(path)) {
      servers.remove(path).close();
    }
    var interceptor = new CallInterceptor(Status::fromThrowable, CallObserver.NONE);
    servers.put(path, new CsiServer(new CsiEndpoint(path), services, interceptor).start());
  }

  void putDataOnNextDisk() {
    driver.nextHasData.set(true);
  }

  CloudDisk diskOf(String claim) throws IOException, InterruptedException {
    return driver.disk(kube.field("pvc/" + claim, ".spec.volumeName"));
  }

  @Override
  public void close() throws IOException {
    sidecars.forEach(Process::destroyForcibly);
    servers.values().forEach(CsiServer::close);
    try {
      for (CloudDisk disk : driver.disks()) {
        disk.detach(disk.node());
      }
    } catch (InterruptedException ended) {
      Thread.currentThread().interrupt();
    }
  }
}
