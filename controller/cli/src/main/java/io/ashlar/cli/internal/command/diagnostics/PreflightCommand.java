package io.ashlar.cli.internal.command.diagnostics;

import static io.ashlar.model.Invariants.require;

import io.ashlar.cli.internal.ExitCodes;
import io.ashlar.cli.internal.Failure;
import io.ashlar.cli.internal.client.Api;
import io.ashlar.cli.internal.client.Kubernetes;
import io.ashlar.cli.internal.client.binding.Document;
import io.ashlar.cli.internal.command.Verb;
import io.ashlar.cli.internal.preflight.Check;
import io.ashlar.cli.internal.preflight.CheckReport;
import io.ashlar.cli.internal.preflight.ClusterChecks;
import io.ashlar.cli.internal.preflight.HostChecks;
import io.ashlar.cli.internal.preflight.NodeProbes;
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
          "Ashlar's image. With it, a privileged pod checks each node's devices, ports and space.")
  private String image = "";

  @Option(
      names = "--data-dir",
      paramLabel = "DIR",
      description = "The data directory. Default: ${DEFAULT-VALUE}.")
  private Path dataDir = Path.of("/var/lib/ashlar");

  @Option(
      names = "--ports",
      paramLabel = "PORT",
      split = ",",
      defaultValue = "7433,7434,7435",
      description = "The node daemon's ports. Default: ${DEFAULT-VALUE}.")
  private List<Integer> ports;

  @Override
  protected void run(Api api) throws Failure, InterruptedException {
    Optional<Kubernetes> kubernetes = api.kubernetes();
    require(kubernetes.isPresent() || image.isEmpty(), "--image needs 'kubectl ashlar'");
    List<Check> checks =
        kubernetes.isPresent()
            ? check(ClusterChecks.of(kubernetes.get()))
            : HostChecks.run(dataDir, ports);
    print(Document.listOfRecords(checks), CheckReport.text(checks));
    if (anyFailed(checks)) {
      throw new Failure(
          ExitCodes.FAILED,
          "a requirement is not met",
          "Fix the failed checks and run preflight again.");
    }
  }

  private List<Check> check(ClusterChecks cluster) throws Failure, InterruptedException {
    List<Check> checks = new ArrayList<>(cluster.run());
    if (image.isEmpty() || anyFailed(checks)) {
      checks.addAll(cluster.kernels());
      checks.add(
          Check.advised(
              ClusterChecks.CLUSTER,
              "devices",
              false,
              "not checked",
              "The nodes' devices, ports and space are checked with --image, once the other checks"
                  + " pass."));
    } else {
      notes().println("Starting a pod on each node...");
      checks.addAll(
          new NodeProbes(cluster, image, dataDir, ports).run(cluster.readyNodes(), timeout()));
    }
    return checks;
  }

  private static boolean anyFailed(List<Check> checks) {
    return checks.stream().anyMatch(check -> check.result() == Check.Result.failed);
  }
}
