package io.ashlar.cli.preflight;

import com.fasterxml.jackson.databind.JsonNode;
import io.ashlar.cli.client.Kubernetes;
import io.ashlar.cli.client.binding.Urls;
import io.ashlar.cli.support.Failure;
import io.ashlar.labels.EphemeralNodes;
import java.util.List;
import java.util.Optional;

/**
 * Checks whether Ashlar can be installed on a Kubernetes cluster. Writes nothing.
 *
 * @param namespace Ashlar's, or {@code default} as a stand-in until that exists
 * @param nodes the Linux nodes, without virtual ones
 */
public record ClusterChecks(Kubernetes kubernetes, String namespace, List<JsonNode> nodes) {
  public static final String CLUSTER = "cluster";

  private static final String REAL_LINUX_NODES =
      "kubernetes.io/os=linux,type!=virtual-kubelet,eks.amazonaws.com/compute-type!=fargate";

  public static ClusterChecks of(Kubernetes kubernetes) throws Failure, InterruptedException {
    boolean exists =
        kubernetes
                .send("GET", Kubernetes.inNamespace(kubernetes.namespace(), ""), _ -> {})
                .getStatus()
            != 404;
    try {
      return new ClusterChecks(
          kubernetes,
          exists ? kubernetes.namespace() : "default",
          kubernetes
              .get("/api/v1/nodes?labelSelector=" + Urls.encode(REAL_LINUX_NODES))
              .path("items")
              .valueStream()
              .toList());
    } catch (Failure denied) {
      throw new Failure(
          denied.exitCode(),
          denied.getMessage(),
          "Like the installation, preflight needs cluster-admin rights.");
    }
  }

  public List<String> readyNodes() {
    return nodes.stream()
        .filter(node ->
            node.at("/status/conditions")
                .valueStream()
                .anyMatch(it ->
                    it.path("type").asText().equals("Ready")
                        && it.path("status").asText().equals("True")))
        .map(node -> node.at("/metadata/name").asText())
        .toList();
  }

  public List<Check> run() throws Failure, InterruptedException {
    String version = kubernetes.get("/version").path("gitVersion").asText();
    int ready = readyNodes().size();
    return List.of(
        Check.required(
            CLUSTER,
            "version",
            Check.isAtLeast(version, 1, 32),
            version,
            "Upgrade to Kubernetes 1.32 or newer."),
        nodeCount(ready, nodes.size()),
        storageNodes(nodes),
        podSecurity(),
        defaultClass());
  }

  static Check nodeCount(int ready, int total) {
    String detail = "%d of %d ready".formatted(ready, total);
    return Check.advised(
        CLUSTER,
        "nodes",
        ready == total && total != 0 && total != 2,
        total == 1 ? detail + "; install with the values of single-node.yaml" : detail,
        ready == total && total == 2
            ? "Add a third node, so that Kubernetes survives the loss of either. A witness without"
                + " disks is enough: see docs/guides/nodes.md#small-clusters."
            : "Have all nodes ready.");
  }

  static Check storageNodes(List<JsonNode> nodes) {
    long ephemeral =
        nodes.stream()
            .map(node -> node.at("/metadata/labels"))
            .filter(it ->
                EphemeralNodes.lacksChoice(key -> Optional.ofNullable(it.path(key).textValue())))
            .count();
    return Check.advised(
        CLUSTER,
        "storage-nodes",
        ephemeral == 0 || nodes.size() - ephemeral >= 3,
        "%d of %d are spot or Karpenter nodes without replicas".formatted(ephemeral, nodes.size()),
        "Add a pool of three on-demand nodes for the replicas, or label nodes "
            + EphemeralNodes.COMPUTE_ONLY
            + "=false.");
  }

  public List<Check> kernels() {
    return nodes.stream()
        .map(node ->
            HostChecks.kernel(
                node.at("/metadata/name").asText(),
                node.at("/status/nodeInfo/kernelVersion").asText()))
        .toList();
  }

  /** A dry run also sees cluster-wide defaults and other admission controllers. */
  private Check podSecurity() throws InterruptedException {
    String label =
        "kubectl label --overwrite namespace %s pod-security.kubernetes.io/enforce=privileged"
            .formatted(kubernetes.namespace());
    String remedy =
        namespace.equals(kubernetes.namespace())
            ? label
            : "kubectl create namespace " + kubernetes.namespace() + " && " + label;
    try {
      var _ =
          kubernetes.request(
              "POST",
              Kubernetes.inNamespace(namespace, "/pods?dryRun=All"),
              Kubernetes.template("preflight-pod"));
      return Check.required(
          CLUSTER,
          "pod-security",
          true,
          "namespace " + namespace + " admits privileged pods",
          remedy);
    } catch (Failure denied) {
      return Check.required(
          CLUSTER,
          "pod-security",
          false,
          denied.getMessage(),
          denied.getMessage().contains("PodSecurity")
              ? remedy
              : "Allow privileged pods in the namespace.");
    }
  }

  private Check defaultClass() throws Failure, InterruptedException {
    List<String> others =
        kubernetes
            .get("/apis/storage.k8s.io/v1/storageclasses")
            .path("items")
            .valueStream()
            .filter(it -> !it.path("provisioner").asText().equals("csi.ashlar.io"))
            .filter(it ->
                it.at("/metadata/annotations")
                    .path("storageclass.kubernetes.io/is-default-class")
                    .asBoolean())
            .map(it -> it.at("/metadata/name").asText())
            .toList();
    return Check.advised(
        CLUSTER,
        "default-class",
        true,
        others.isEmpty()
            ? "no other default StorageClass"
            : "the default stays " + others + " unless you set storageClass.default=true",
        "");
  }
}
