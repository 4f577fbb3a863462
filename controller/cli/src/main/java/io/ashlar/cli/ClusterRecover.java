package io.ashlar.cli;

import static io.ashlar.model.Invariants.require;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ashlar.cli.Failures.Failure;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code ashlar cluster recover}. */
@Command(
    name = "recover",
    mixinStandardHelpOptions = true,
    description = {
      "Rebuilds lost volume records from the nodes' disks.",
      "Without --yes it only shows the plan.",
      "Example: ashlar cluster recover --yes --wait"
    })
final class ClusterRecover extends Verb {
  @Option(names = "--yes", description = "Rebuild the records that are ready or at-risk.")
  private boolean yes;

  @Option(names = "--wait", description = "With --yes: wait for absent nodes, until --timeout.")
  private boolean wait;

  @Option(
      names = "--lost-node",
      split = ",",
      paramLabel = "NODE",
      description = "Give up this node's absent replicas, even if they are newer.")
  private List<String> lostNodes = new ArrayList<>();

  @Option(names = "--volume", split = ",", paramLabel = "ID", description = "Only this volume.")
  private List<String> volumes = new ArrayList<>();

  @Option(
      names = "--manifests",
      description =
          "Print a PersistentVolume and a claim for each volume that has a record and had a claim.")
  private boolean manifests;

  @Option(
      names = "--storage-class",
      defaultValue = "ashlar",
      paramLabel = "NAME",
      description = "For the manifests. Default: ${DEFAULT-VALUE}.")
  private String storageClass;

  @Option(
      names = "--key-secret",
      defaultValue = "",
      paramLabel = "NAMESPACE/NAME",
      description =
          "For the manifests: the Secret of volumes that are encrypted with your own key.")
  private String keySecret;

  @Override
  void run(Api api) throws Failure, InterruptedException {
    // The chart fixes both names. The kubelet would pass the Secret to every node that stages.
    require(
        !keySecret.matches(".*/ashlar-(cluster-key|ca)"),
        "Secret %s must stay on the controllers: omit --key-secret for volumes that use the cluster"
            + " key, or name a Secret of your own",
        keySecret);
    if (yes) {
      recover(api);
    } else if (!manifests) {
      showPlan(api);
    }
    if (manifests) {
      String path =
          "/recovery/manifests?storageClass=%s&keySecret=%s"
              .formatted(Api.part(storageClass), Api.part(keySecret));
      out().print(Format.yaml.text(api.get(path + query("volume", volumes)), new RecoveryView()));
    }
  }

  private void showPlan(Api api) throws Failure, InterruptedException {
    JsonNode plan =
        api.get(
            "/recovery"
                + (query("lostNode", lostNodes) + query("volume", volumes)).replaceFirst("&", "?"));
    show(plan);
    if (has(plan, "ready", "at-risk")) {
      notes().println("Nothing was changed. Add --yes --wait to rebuild the records.");
    }
  }

  private void recover(Api api) throws Failure, InterruptedException {
    ObjectNode request = object();
    lostNodes.forEach(request.putArray("lostNodes")::add);
    volumes.forEach(request.putArray("volumes")::add);
    JsonNode plan = api.ask("POST", "/recovery", request);
    List<JsonNode> recovered = new ArrayList<>();
    try {
      while (has(plan, "ready", "at-risk") || (wait && isWaiting(plan))) {
        api.pauseUnlessOver("some volumes or nodes are still awaited");
        JsonNode next = api.ask("POST", "/recovery", request);
        inState(plan, "recovered").forEach(recovered::add);
        plan = next;
      }
    } finally {
      plan.withArrayProperty("volumes").addAll(recovered);
      show(plan);
    }
    if (isWaiting(plan) || has(plan, "conflict", "unknown")) {
      throw new Failure(
          Failures.NOT_DONE,
          "the recovery is incomplete",
          "Follow the advice above and repeat the command. No replica was deleted.");
    }
  }

  /** Standard output is reserved for the manifests, if they are wanted. */
  private void show(JsonNode plan) {
    if (manifests) {
      notes().println(new RecoveryView().details(plan));
    } else {
      print(plan, new RecoveryView());
      out().flush();
    }
  }

  private static boolean isWaiting(JsonNode plan) {
    return has(plan, "waiting")
        || plan.path("nodes").isEmpty()
        || !plan.path("absentNodes").isEmpty();
  }

  private static boolean has(JsonNode plan, String... states) {
    return inState(plan, states).findAny().isPresent();
  }

  private static Stream<JsonNode> inState(JsonNode plan, String... states) {
    return plan.path("volumes")
        .valueStream()
        .filter(it -> List.of(states).contains(it.path("state").asText()));
  }

  static String query(String name, List<String> values) {
    return values.stream()
        .map(value -> "&" + name + "=" + Api.part(value))
        .collect(Collectors.joining());
  }
}
