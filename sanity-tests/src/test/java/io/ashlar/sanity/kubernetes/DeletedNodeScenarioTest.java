package io.ashlar.sanity.kubernetes;

import static io.ashlar.sanity.cluster.Report.line;
import static io.ashlar.sanity.cluster.Report.say;
import static io.ashlar.sanity.internal.checks.ProductFeature.FAILOVER;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.sanity.internal.checks.Check;
import io.ashlar.sanity.internal.checks.Check.Need;
import org.junit.jupiter.api.Test;

/** Kubernetes loses touch with what still runs: a machine, and the webhook. */
@NeedsMachines("deletes a Node")
@Check(name = "81-deleted-node", needs = Need.KUBERNETES, covers = FAILOVER)
final class DeletedNodeScenarioTest extends KubernetesScenario {
  private static final String WEBHOOK = "service/ashlar-pod-placement";

  @Test
  void bothAreReportedAndThePodFailsOver() throws Exception {
    installation.install(kube.top(), NO_WARM_UP, "controller.hostNetwork=true");
    String controllers =
        kube.kubectl(
            "get",
            "pods",
            "--selector=app.kubernetes.io/component=controller",
            "--output=jsonpath={.items[*].spec.nodeName}");
    String node =
        Kube.NODES.stream().filter(it -> !controllers.contains(it)).findFirst().orElseThrow();
    Writer writer =
        new Writer(kube, "data", false).slowly().preferring(node).start("ashlar", "256Mi");
    String pod = writer.pod();
    assertThat(writer.node()).isEqualTo(node);

    pointWebhookAt("1");
    kube.kubectl("delete", "node", node);
    assertThat(awaitFinding("NodeDeleted").toString()).contains(node, "kubelet");
    await("Kubernetes has removed the pod", () -> !kube.pods("writer=data").contains(pod));
    double seconds = await("the pod runs elsewhere", () -> !writer.node().equals(node));
    say(line("  runs %.0f s after its predecessor's removal", seconds));
    // Kubernetes looks for deleted attachments once a minute.
    assertThat(seconds).isLessThan(100);
    verify(writer);

    awaitFinding("WebhookNotCalled");
    pointWebhookAt("\"webhook\"");
    awaitEndOfFinding("WebhookNotCalled");
  }

  private void pointWebhookAt(String port) throws Exception {
    kube.kubectl(
        "patch",
        WEBHOOK,
        "-p",
        "{\"spec\":{\"ports\":[{\"port\":443,\"targetPort\":%s}]}}".formatted(port));
  }
}
