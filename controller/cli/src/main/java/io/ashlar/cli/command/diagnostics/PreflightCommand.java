package io.ashlar.cli.command.diagnostics;

import static io.ashlar.model.Invariants.require;

import io.ashlar.cli.client.Api;
import io.ashlar.cli.client.Kubernetes;
import io.ashlar.cli.client.binding.Document;
import io.ashlar.cli.command.Verb;
import io.ashlar.cli.preflight.Check;
import io.ashlar.cli.preflight.CheckReport;
import io.ashlar.cli.preflight.ClusterChecks;
import io.ashlar.cli.preflight.HostChecks;
import io.ashlar.cli.preflight.KubeletDirCheck;
import io.ashlar.cli.preflight.NetworkChecks;
import io.ashlar.cli.preflight.NodeProbes;
import io.ashlar.cli.support.ExitCodes;
import io.ashlar.cli.support.Failure;
import io.ashlar.network.NetworkSelector;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code ashlar preflight}. */
@Command(
    name = "preflight",
    mixinStandardHelpOptions = true,
    description = {
      "Checks the requirements before an installation.",
      "Checks this machine, or with kubectl the cluster and its nodes. Exits with 1 if a check"
          + " fails."
    })
public final class PreflightCommand extends Verb {
  @Option(
      names = "--image",
      paramLabel = "IMAGE",
      description =
          "Ashlar's image. With it, a privileged pod checks each node's devices, ports and space,"
              + " and the network between the nodes.")
  private String image = "";

  @Option(
      names = "--data-dir",
      paramLabel = "DIR",
      description = "The data directory. Default: ${DEFAULT-VALUE}.")
  private Path dataDir = Path.of("/var/lib/ashlar");

  @Option(
      names = "--kubelet-dir",
      paramLabel = "DIR",
      description = "The chart value node.kubeletDir. Default: ${DEFAULT-VALUE}.")
  private Path kubeletDir = Path.of(KubeletDirCheck.USUAL);

  @Option(
      names = "--ports",
      paramLabel = "PORT",
      split = ",",
      defaultValue = "7433,7434,7435",
      description = "The node daemon's ports: agent, replication, HTTP. Default: ${DEFAULT-VALUE}.")
  private List<Integer> ports;

  @Option(
      names = "--storage-network",
      paramLabel = "CIDR|INTERFACE",
      description = "The network for replication, as the node daemon would be given it.")
  private String storageNetwork = "";

  @Option(
      names = "--peers",
      paramLabel = "ADDRESS[:PORT]",
      split = ",",
      description =
          "Without Kubernetes: test only reachability and MTU between these machines. Run the same"
              + " command on all of them.")
  private List<String> peers = new ArrayList<>();

  @Option(
      names = "--peer-wait",
      paramLabel = "TIME",
      description = "How long to wait for the other machines. Default: ${DEFAULT-VALUE}.")
  private String peerWait = "60s";

  @Override
  protected void run(Api api) throws Failure, InterruptedException {
    Optional<Kubernetes> kubernetes = api.kubernetes();
    require(kubernetes.isPresent() || image.isEmpty(), "--image needs 'kubectl ashlar'");
    require(
        kubernetes.isEmpty() || peers.isEmpty(),
        "'kubectl ashlar' finds the peers itself: give --image instead of --peers");
    Optional<NetworkSelector> network = NetworkSelector.parse(storageNetwork);
    require(
        kubernetes.isEmpty() || network.isEmpty() || !image.isEmpty(),
        "--storage-network is checked on the nodes, which needs --image");
    List<Check> checks =
        kubernetes.isPresent()
            ? check(ClusterChecks.of(kubernetes.get()), network)
            : checkThisMachine(network);
    print(Document.listOfRecords(checks), CheckReport.text(checks));
    if (anyFailed(checks)) {
      throw new Failure(
          ExitCodes.FAILED,
          "a requirement is not met",
          "Fix the failed checks and run preflight again.");
    }
  }

  private List<Check> checkThisMachine(Optional<NetworkSelector> network)
      throws InterruptedException {
    List<Check> checks =
        new ArrayList<>(peers.isEmpty() ? HostChecks.run(dataDir, ports) : List.of());
    network.map(NetworkChecks::address).ifPresent(checks::add);
    if (!peers.isEmpty()) {
      checks.addAll(NetworkChecks.between(peers, duration(peerWait)));
    }
    return checks;
  }

  private List<Check> check(ClusterChecks cluster, Optional<NetworkSelector> network)
      throws Failure, InterruptedException {
    List<Check> checks = new ArrayList<>(cluster.run());
    checks.add(KubeletDirCheck.of(cluster.nodes(), kubeletDir));
    if (image.isEmpty() || anyFailed(checks)) {
      checks.addAll(cluster.kernels());
      checks.add(
          Check.advised(
              ClusterChecks.CLUSTER,
              "devices",
              false,
              "not checked",
              "The nodes' devices, ports, space and network are checked with --image, once the"
                  + " other checks pass."));
    } else {
      notes().println("Starting a pod on each node...");
      checks.addAll(
          new NodeProbes(cluster, image, dataDir, ports)
              .run(cluster.readyNodes(), network, timeout()));
    }
    return checks;
  }

  private static boolean anyFailed(List<Check> checks) {
    return checks.stream().anyMatch(check -> check.result() == Check.Result.failed);
  }
}
