package io.ashlar.sanity.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.sanity.checks.Check;
import io.ashlar.sanity.checks.Check.Need;
import io.ashlar.sanity.cluster.Commands;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Runs docs/getting-started.md as written, on a cluster where Ashlar is not installed. */
@NeedsMachines("powers nodes off")
@Check(
    name = "87-getting-started",
    needs = Need.KUBERNETES,
    paths = {"^docs/getting-started\\.md$", "/quick-start$"},
    before = "deploy/package/build")
final class GettingStartedTest extends KubernetesScenario {
  @Test
  void thePageWorksFromPreflightToUninstall() throws Exception {
    assertThat(run("Check the cluster")).containsPattern("worker1 +ports +ok");
    assertThat(run("Install")).containsPattern("worker3 +reachable");
    assertThat(run("Create a volume"))
        .containsPattern("default/first-volume +1 GiB .* Healthy")
        .containsPattern("default/first-volume +worker");
    run("Watch a failover");
    String pod = kube.pods("app=writer").getFirst();
    String node = kube.field("pod/" + pod, ".spec.nodeName");
    String synced =
        kube.kubectl("exec", pod, "--", "sh", "-c", "cat /data/dates; sync /data/dates");
    kube.machine("poweroff", node);
    await("the node is NotReady", () -> !isReady(node));
    assertThat(run("See the result"))
        .contains("VolumeFailedOver", synced)
        // The node may have run a controller, whose replacement responds.
        .containsAnyOf("Node " + node + " is unreachable", "The controller has just started");
    kube.machine("start", node);
    assertThat(run("Recover")).containsPattern("State: +Healthy");
    run("Clean up");
  }

  private String run(String section) throws Exception {
    String output =
        Commands.run(600, List.of(kube.top() + "/sanity-tests/kubernetes/quick-start", section));
    System.out.println(output);
    return output;
  }
}
