package io.ashlar.node;

import io.ashlar.control.network.ListenAddress;
import io.ashlar.disk.DiskInUseException;
import io.ashlar.disk.DiskRefusedException;
import io.ashlar.grpc.GrpcLog;
import io.ashlar.guard.ThreadFailures;
import io.ashlar.net.Bugs;
import io.ashlar.node.agent.ClusterFeatureLevel;
import io.ashlar.node.disk.DiskOrdersDamagedException;
import io.ashlar.node.disk.NoDeviceException;
import io.ashlar.node.disk.Remedies;
import io.ashlar.node.disk.RosterDamagedException;
import io.ashlar.node.host.Succession;
import io.ashlar.store.StoreOpenException;
import io.ashlar.tls.Tls;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine;

/**
 * Entry point of the node daemon. Exit codes: 0 ended, 1 could not start, 2 wrong usage, 98 a
 * successor takes over, 99 the machine lacks a listen address.
 */
public final class NodeMain {
  private static final Logger LOG = LoggerFactory.getLogger(NodeMain.class);

  /** A disk class can take any time to open. After this, a stop has the effect of a crash. */
  private static final Duration START_TIMEOUT_AT_STOP = Duration.ofSeconds(15);

  private NodeMain() {}

  public static void main(String[] args) throws InterruptedException {
    if (Arrays.stream(args).anyMatch(each -> each.startsWith(NodeOptions.TLS_CA))) {
      Tls.prepare(); // before the options are read, which takes as long
    }
    GrpcLog.install();
    ThreadFailures.haltOnErrors(Bugs::halt);
    int code = run(args);
    if (code != 0) {
      System.exit(code);
    }
  }

  private static int run(String[] args) throws InterruptedException {
    NodeOptions options = new NodeOptions();
    CommandLine commandLine = new CommandLine(options);
    try {
      commandLine.parseArgs(args);
      if (CommandLine.printHelpIfRequested(commandLine.getParseResult())) {
        return 0;
      }
      return serveIfAddressesExist(options.config());
    } catch (CommandLine.ParameterException wrong) {
      LOG.error("wrong usage: {} (--help lists the options)", wrong.getMessage());
      return 2;
    } catch (IllegalArgumentException wrong) {
      LOG.error("wrong configuration: {} (--help lists the options)", wrong.getMessage());
      return 2;
    } catch (DiskRefusedException
        | DiskInUseException
        | NoDeviceException
        | RosterDamagedException
        | DiskOrdersDamagedException
        | ClusterFeatureLevel.RefusedException
        | StoreOpenException refused) {
      LOG.error("the node daemon cannot start: {}", refused.getMessage());
      return 1;
    } catch (IOException failed) {
      LOG.error("the node daemon cannot start: {}", Remedies.explain(failed), failed);
      return 1;
    } catch (RuntimeException broken) {
      // Threads that were started already would keep a daemon that does nothing alive.
      LOG.error(
          "the node daemon cannot start: {}. If it persists, report it with this log",
          Remedies.explain(broken),
          broken);
      return 1;
    }
  }

  /** Checked only after a failure, because a kernel may allow binding to a foreign address. */
  private static int serveIfAddressesExist(NodeConfig config)
      throws IOException, InterruptedException {
    try {
      serve(config);
      return 0;
    } catch (IOException | RuntimeException failed) {
      if (!ListenAddress.isForeign(config.agentListen())) {
        throw failed;
      }
      LOG.error("the node daemon cannot start: {}", ListenAddress.explain(config.agentListen()));
      return ListenAddress.EXIT_CODE;
    }
  }

  /** Until SIGTERM or SIGINT. */
  private static void serve(NodeConfig config) throws IOException, InterruptedException {
    Preload.ifRecording();
    ShutdownHook hook = new ShutdownHook(START_TIMEOUT_AT_STOP);
    try {
      NodeDaemon daemon = NodeDaemon.start(config, hook::install);
      if (Preload.recording()) {
        daemon.rehearse();
      }
      hook.started(daemon::close);
      Succession.started(config.stateDir(), daemon::hasHungDisk);
    } finally {
      hook.startEnded();
    }
    hook.awaitStop();
  }
}
