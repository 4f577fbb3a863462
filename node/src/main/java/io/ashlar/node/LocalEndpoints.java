package io.ashlar.node;

import io.ashlar.csi.server.CallInterceptor;
import io.ashlar.csi.server.CallObserver;
import io.ashlar.csi.server.CsiServer;
import io.ashlar.csi.server.IdentityService;
import io.ashlar.node.admin.DisksService;
import io.ashlar.node.csi.SharedNodeService;
import io.ashlar.node.csi.StatusMapper;
import io.ashlar.node.kubelet.KubeletRegistration;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** What the kubelet, probes and operators connect to: CSI, HTTP and the admin socket. */
final class LocalEndpoints implements AutoCloseable {
  private final CsiServer csi;
  private final Probes http;
  private final Optional<KubeletRegistration> kubelet;
  private final CsiServer admin;
  private volatile boolean ready;

  LocalEndpoints(
      NodeConfig config,
      String version,
      SharedNodeService mounts,
      DisksService disks,
      Probes http,
      Telemetry telemetry)
      throws IOException {
    makeSocketFolder(config.csiEndpoint().path().getParent());
    this.csi =
        new CsiServer(
                config.csiEndpoint(),
                List.of(new IdentityService(version, () -> ready), mounts),
                new CallInterceptor(new StatusMapper(), telemetry.metrics::csiCall))
            .start();
    this.http = http;
    http.started();
    ready = true;
    this.kubelet = config.kubelet().map(KubeletRegistration::new);
    kubelet.ifPresent(KubeletRegistration::start);
    this.admin =
        new CsiServer(
                config.adminSocket(),
                List.of(disks),
                new CallInterceptor(new StatusMapper(), CallObserver.NONE))
            .start();
  }

  /** Creates only the last path element, so that a wrong kubelet directory is noticed. */
  private static void makeSocketFolder(Path folder) throws IOException {
    if (!Files.exists(folder) && Files.isDirectory(folder.getParent())) {
      Files.createDirectory(folder);
    }
  }

  @Override
  public void close() {
    ready = false;
    kubelet.ifPresent(KubeletRegistration::close);
    http.close();
    csi.close();
    admin.close();
  }
}
