package io.ashlar.node.gateway;

import io.ashlar.control.HostPort;
import io.ashlar.control.network.ListenAddress;
import io.ashlar.guard.RareLog;
import io.ashlar.guard.ThreadFailures;
import io.ashlar.model.NodeId;
import io.ashlar.node.disk.Remedies;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code ashlar nfs-gateway}. It needs no graceful shutdown: its servers die with it. */
@Command(
    name = "ashlar nfs-gateway",
    mixinStandardHelpOptions = true,
    showDefaultValues = true,
    description =
        "Serves shared volumes and relays their NFS traffic. Runs beside the node daemon.")
public final class GatewayMain implements Callable<Integer> {
  private static final Logger log = LoggerFactory.getLogger(GatewayMain.class);
  private static final RareLog rare = new RareLog(log);
  private static final Duration INTERVAL = Duration.ofMillis(250);

  /** It has no probe, so it stops by itself once the machine has lacked its address for 20 s. */
  private static final int ADDRESS_CHECKS = 4;

  private static final int STEPS_PER_ADDRESS_CHECK = 20;

  @Option(names = "--node-id", required = true, description = "As for the node daemon.")
  private NodeId node;

  @Option(
      names = "--listen",
      required = true,
      paramLabel = "HOST:PORT",
      description =
          "The address at which the controllers reach this gateway, and other nodes unless the node"
              + " daemon has --storage-network.")
  private HostPort listen;

  @Option(
      names = "--run-dir",
      defaultValue = "/run/ashlar",
      description = "The directory of the node daemon's --holder-socket.")
  private Path runDir;

  @Option(
      names = "--state-dir",
      defaultValue = "/var/lib/ashlar/node",
      description = "The node daemon's, which has the node's certificate.")
  private Path stateDir;

  @CommandLine.ArgGroup(multiplicity = "1")
  private Security security;

  static final class Security {
    @Option(names = "--tls-ca", description = "As for the node daemon.")
    Path authorities;

    @Option(
        names = "--plain-text",
        description = "Neither authenticate nor encrypt. Only for test clusters.")
    boolean plainText;
  }

  private GatewayMain() {}

  public static void main(String[] arguments) {
    ThreadFailures.haltOnErrors();
    System.exit(
        new CommandLine(new GatewayMain())
            .registerConverter(NodeId.class, NodeId::new)
            .registerConverter(HostPort.class, HostPort::parse)
            .execute(arguments));
  }

  @Override
  public Integer call() throws InterruptedException {
    try {
      serve(new GatewayFiles(runDir.resolve("nfs")));
    } catch (IOException failed) {
      log.error("the NFS gateway cannot start: {}", Remedies.explain(failed));
    }
    if (ListenAddress.isForeign(listen)) {
      log.error("the NFS gateway stops: {}", ListenAddress.explain(listen));
      return ListenAddress.EXIT_CODE;
    }
    return 1;
  }

  private void serve(GatewayFiles files) throws IOException, InterruptedException {
    Optional<NodeCertificate> certificate =
        security.plainText
            ? Optional.empty()
            : Optional.of(new NodeCertificate(stateDir, security.authorities));
    try (FileChannel lockFile = files.openLock();
        Gateway gateway =
            new Gateway(node.value(), listen, files, certificate.map(NodeCertificate::tls))) {
      gateway.listen();
      FileLock lock = lockFile.lock();
      log.info("event=ready node={} address={}", node, listen);
      boolean hadAddress = !ListenAddress.isForeign(listen);
      int checksWithoutAddress = 0;
      for (long step = 1; lock.isValid() && checksWithoutAddress < ADDRESS_CHECKS; step++) {
        if (hadAddress && step % STEPS_PER_ADDRESS_CHECK == 0) {
          checksWithoutAddress = ListenAddress.isForeign(listen) ? checksWithoutAddress + 1 : 0;
        }
        try {
          gateway.step();
          if (certificate.isPresent()) {
            certificate.get().reloadIfRenewed();
          }
        } catch (IOException failed) {
          rare.warn("step", "event=gateway_step_failed reason=\"{}\"", failed.toString());
        }
        Thread.sleep(INTERVAL);
      }
    }
  }
}
