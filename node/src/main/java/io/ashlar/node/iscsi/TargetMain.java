package io.ashlar.node.iscsi;

import static io.ashlar.model.Invariants.require;

import io.ashlar.guard.RareLog;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Semaphore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code ashlar iscsi-target}. Every write is synchronous, so it needs no graceful shutdown. */
@Command(
    name = "ashlar iscsi-target",
    mixinStandardHelpOptions = true,
    showDefaultValues = true,
    description = "Serves a block device as LUN 1 of an iSCSI target. See 'ashlar volume serve'.")
public final class TargetMain implements Callable<Integer> {
  private static final Logger LOG = LoggerFactory.getLogger(TargetMain.class);
  private static final RareLog RARE = new RareLog(LOG);
  private static final Duration INTERVAL = Duration.ofSeconds(2);
  private static final int CONNECTIONS_MAX = 128;

  @Option(names = "--device", required = true, description = "The block device.")
  private Path path;

  @Option(names = "--name", required = true, paramLabel = "IQN", description = "The target's name.")
  private String name;

  @Option(
      names = "--serial",
      required = true,
      description = "The disk's identity: 32 hexadecimal digits that no other disk has.")
  private String serial;

  @Option(
      names = "--chap-dir",
      required = true,
      paramLabel = "DIR",
      description = "Holds the files username and password.")
  private Path chapDir;

  @Option(names = "--initiator", paramLabel = "IQN", description = "Admit only these initiators.")
  private List<String> initiators = new ArrayList<>();

  @Option(names = "--port", description = "tgt itself takes the next port, on loopback.")
  private int port = 3260;

  @Option(names = "--run-dir", paramLabel = "DIR", description = "For tgt's control socket.")
  private Path runDir = Path.of("/run/ashlar");

  private TargetMain() {}

  public static void main(String[] arguments) {
    System.exit(new CommandLine(new TargetMain()).execute(arguments));
  }

  /** The launcher starts the target again after any exit code but that of a usage error. */
  @Override
  public Integer call() throws InterruptedException {
    try {
      require(serial.matches("[0-9a-f]{32}"), "--serial must have 32 hexadecimal digits");
      require(port > 0 && port < 65535, "--port must be from 1 to 65534");
      require(Files.exists(path), "--device %s does not exist", path);
      serve(
          new Tgtd.Target(
              name, serial, credential("username", 1), credential("password", 12), initiators));
      return CommandLine.ExitCode.OK;
    } catch (IllegalArgumentException invalid) {
      LOG.error("the iSCSI target cannot start: {}", invalid.getMessage());
      return CommandLine.ExitCode.USAGE;
    } catch (IOException failed) {
      LOG.error("the iSCSI target has failed: {}", failed.getMessage());
      return CommandLine.ExitCode.SOFTWARE;
    }
  }

  private String credential(String key, int lengthMin) throws IOException {
    Path file = chapDir.resolve(key);
    String value = Files.exists(file) ? Files.readString(file).strip() : "";
    // tgtadm separates its parameters with commas.
    require(
        value.matches("[!-~&&[^,]]{%d,255}".formatted(lengthMin)),
        "CHAP is required: %s must have %s to 255 ASCII characters, without spaces and commas",
        file,
        lengthMin);
    return value;
  }

  /** Returns when the device has grown: tgt cannot safely reopen it while commands are running. */
  private void serve(Tgtd.Target target) throws IOException, InterruptedException {
    ExportedDevice device = new ExportedDevice(path);
    while (!device.isReadable()) {
      RARE.warn("device", "event=device_unreadable path={}", path);
      Thread.sleep(INTERVAL);
    }
    long sizeBytes = device.sizeBytes();
    try (Tgtd tgtd = new Tgtd(runDir, port + 1);
        ServerSocket portal = new ServerSocket()) {
      tgtd.configure(target, path, device.sectorBytes());
      // Only now: an initiator that found no target or no disk would stop retrying.
      portal.bind(new InetSocketAddress(port));
      Thread acceptor =
          Thread.ofPlatform()
              .name("portal")
              .daemon()
              .start(() -> accept(portal, tgtd.address(), device));
      LOG.info("event=ready target={} bytes={}", name, sizeBytes);
      while (device.sizeBytes() == sizeBytes) {
        if (acceptor.join(INTERVAL) || !tgtd.isAlive()) {
          throw new IOException("tgtd or its portal has stopped");
        }
        if (device.wasUnreadable()) {
          throw new IOException(path + " is unreadable; its volume may have moved to another node");
        }
      }
      LOG.info("event=device_resized bytes={}", device.sizeBytes());
    }
  }

  private static void accept(ServerSocket portal, InetSocketAddress tgtd, ExportedDevice device) {
    Semaphore connections = new Semaphore(CONNECTIONS_MAX);
    try {
      while (true) {
        connections.acquireUninterruptibly();
        Relay relay = new Relay(portal.accept(), device);
        Thread.ofPlatform()
            .name("requests")
            .daemon()
            .start(() -> {
              try {
                relay.run(tgtd);
              } finally {
                connections.release();
              }
            });
      }
    } catch (IOException closed) {
      LOG.info("event=portal_closed reason=\"{}\"", closed.getMessage());
    }
  }
}
