package io.ashlar.cli.command.volume;

import static io.ashlar.model.Invariants.require;

import io.ashlar.cli.claim.ClaimId;
import io.ashlar.cli.claim.IscsiExport;
import io.ashlar.cli.claim.IscsiOptions;
import io.ashlar.cli.claim.Pending;
import io.ashlar.cli.claim.RemoteObjects;
import io.ashlar.cli.client.Api;
import io.ashlar.cli.client.Kubernetes;
import io.ashlar.cli.command.Verb;
import io.ashlar.cli.support.ExitCodes;
import io.ashlar.cli.support.Failure;
import io.ashlar.cli.view.Terminal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ashlar volume serve}. */
@Command(
    name = "serve",
    mixinStandardHelpOptions = true,
    description = {
      "Exports a raw block claim to machines outside the cluster.",
      "Prints a Secret, a NetworkPolicy, a Service and a Deployment that runs the target. Logins"
          + " need CHAP, but the traffic is not encrypted. To change an export, give all its"
          + " options again: it keeps its password and its disk's identity.",
      "Example: ashlar volume serve vms/disk --iscsi --apply"
    })
final class VolumeServe extends Verb {

  private static final int ADDRESS_WAIT_SECONDS = 10;

  @Parameters(paramLabel = "NAMESPACE/CLAIM", description = "A claim with volumeMode Block.")
  private String claim;

  @Option(names = "--iscsi", description = "Use iSCSI. Required.")
  private boolean iscsi;

  @Option(names = "--apply", description = "Create or update the objects instead of printing them.")
  private boolean apply;

  @Option(
      names = "--type",
      paramLabel = "TYPE",
      description =
          "Of the Service: ClusterIP, NodePort or LoadBalancer. Default: ${DEFAULT-VALUE}.")
  private String type = "ClusterIP";

  @Option(
      names = "--allow",
      paramLabel = "CIDR",
      split = ",",
      description = "The networks that may connect. Default: the pods of the namespace.")
  private List<String> sources = new ArrayList<>();

  @Option(
      names = "--initiator",
      paramLabel = "IQN",
      split = ",",
      description = "The initiators that may log in. Default: all that know the password.")
  private List<String> initiators = new ArrayList<>();

  @Option(
      names = "--secret",
      paramLabel = "NAME",
      description = "Your own Secret, with the keys username and password.")
  private String secret = "";

  @Option(
      names = "--image",
      paramLabel = "IMAGE",
      description = "Ashlar's image. Default: that of the node daemons.")
  private String image = "";

  @Option(
      names = "--port",
      paramLabel = "PORT",
      description = "Of the Service. Default: ${DEFAULT-VALUE}.")
  private int port = IscsiOptions.DEFAULT_PORT;

  @Option(
      names = "--annotation",
      paramLabel = "KEY=VALUE",
      description = "Of the Service, for its load balancer. Repeatable.")
  private Map<String, String> annotations = new LinkedHashMap<>();

  @Override
  protected void run(Api api) throws Failure, InterruptedException {
    ClaimId id = ClaimId.parse(claim);
    require(iscsi, "name the protocol: --iscsi");
    IscsiOptions options =
        new IscsiOptions(type, sources, initiators, secret, image, port, annotations);
    require(api.kubernetes().isPresent(), "volume serve needs 'kubectl ashlar'");
    Kubernetes kubernetes = api.kubernetes().orElseThrow();
    try {
      IscsiExport export =
          new IscsiExport(new RemoteObjects(kubernetes), kubernetes.namespace(), id, options);
      if (apply) {
        export.apply();
      }
      print(export.manifests(), apply ? summary(id, export) : export.manifests().toYaml());
      if (apply && type.equals("LoadBalancer")) {
        warnOfNodeAddress(export);
      }
    } catch (Pending unavailable) {
      throw new Failure(
          ExitCodes.NO_CONTROLLER,
          "claim %s is not exported: %s".formatted(id, unavailable.getMessage()),
          "The command can be repeated safely.");
    }
  }

  private void warnOfNodeAddress(IscsiExport export) throws InterruptedException {
    out().flush();
    try {
      Optional<String> address = export.address();
      for (int second = 0; address.isEmpty() && second < ADDRESS_WAIT_SECONDS; second++) {
        Thread.sleep(Duration.ofSeconds(1));
        address = export.address();
      }
      Optional<String> node = address.isEmpty() ? Optional.empty() : export.nodeWith(address.get());
      if (node.isPresent()) {
        notes()
            .println(
                Terminal.printable(
                    "Warning: %s is the address of node %s, so initiators cannot follow the target to another node. Use a load balancer with a floating address, such as MetalLB."
                        .formatted(address.get(), node.get())));
      }
    } catch (Failure | Pending unreadable) {
      notes()
          .println(
              "Check that the Service's address is not a node's own: it has to follow the target.");
    }
  }

  private static String summary(ClaimId id, IscsiExport export) {
    return """
    Target:   %1$s, LUN 1
    Portal:   kubectl -n %2$s get service %3$s
    Password: kubectl -n %2$s get secret %4$s -o jsonpath={.data.password} | base64 -d
    Ready:    kubectl -n %2$s rollout status deployment %3$s
    Remove:   kubectl -n %2$s delete deployment,service,networkpolicy,secret -l %5$s=%3$s
    """
        .formatted(
            export.targetName(),
            id.namespace(),
            export.name(),
            export.secretName(),
            IscsiExport.LABEL);
  }
}
