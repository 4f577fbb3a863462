package io.ashlar.sanity.kubernetes;

import static io.ashlar.sanity.checks.ProductFeature.FAILOVER;
import static io.ashlar.sanity.checks.ProductFeature.NODE_DAEMON;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.sanity.checks.Check;
import io.ashlar.sanity.checks.Check.Need;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What the Job controller and the scheduler make of a failover and an upgrade. */
@NeedsMachines("powers a node off, and changes the installation")
@Check(
    name = "workload-controllers",
    needs = Need.KUBERNETES,
    covers = {FAILOVER, NODE_DAEMON})
final class WorkloadControllersTest extends KubernetesScenario {
  @BeforeEach
  void install() throws Exception {
    if (kube.field("daemonset/ashlar-node", ".metadata.name").isEmpty()) {
      installation.install(kube.top(), NO_WARM_UP, "node.overlapUpgrades=true");
    }
    installation.awaitReady();
  }

  /** Its limit of zero retries would fail the Job, unless the policy recognizes the disruption. */
  @Test
  void aJobWithAFailurePolicyFailsOver() throws Exception {
    String victim = nodesOtherThan(leaderNode()).getFirst();
    kube.apply(
        """
        apiVersion: v1
        kind: PersistentVolumeClaim
        metadata: {name: training}
        spec: {storageClassName: ashlar, accessModes: [ReadWriteOnce], resources: {requests: {storage: 128Mi}}}
        ---
        apiVersion: batch/v1
        kind: Job
        metadata: {name: training}
        spec:
          backoffLimit: 0
          podFailurePolicy:
            rules: [{action: Ignore, onPodConditions: [{type: DisruptionTarget}]}]
          template:
            metadata: {labels: {ashlar.io/fenced: "true"}}
            spec:
              restartPolicy: Never
              %s
              containers:
                - name: train
                  image: busybox:stable
                  command: [sh, -c, "test -e /data/checkpoint && exit; touch /data/checkpoint; sync /data; echo saved; sleep 3600"]
                  volumeMounts: [{name: data, mountPath: /data}]
              volumes: [{name: data, persistentVolumeClaim: {claimName: training}}]
        """
            .formatted(Kube.preferring(victim)));
    await("the Job has saved", () -> kube.kubectl("logs", "job/training").contains("saved"));
    awaitState(kube.field("pvc/training", ".spec.volumeName"), "Healthy");
    String first = kube.pods("job-name=training").getFirst();
    String node = kube.field("pod/" + first, ".spec.nodeName");

    kube.machine("poweroff", node);
    try {
      awaitEvent("training", "VolumeFailedOver");
      await(
          "the Job resumes from its checkpoint",
          () -> kube.field("job/training", ".status.succeeded").equals("1"));
      assertThat(kube.pods("job-name=training")).doesNotContain(first);
    } finally {
      kube.machine("start", node);
      await("the node has no taint", () -> kube.field("node/" + node, ".spec.taints").isEmpty());
      installation.awaitReady();
    }
  }

  @Test
  void anOverlappingUpgradeEvictsNothingFromAFullNode() throws Exception {
    String full = Kube.NODES.getFirst();
    kube.apply(
        """
        apiVersion: v1
        kind: Pod
        metadata: {name: application}
        spec:
          nodeSelector: {kubernetes.io/hostname: %s}
          terminationGracePeriodSeconds: 0
          containers:
            - {name: app, image: busybox:stable, command: [sleep, "3600"], resources: {requests: {cpu: %dm}}}
        """
            .formatted(full, freeMillicores(full) - 10));
    await("it runs", () -> kube.field("pod/application", ".status.phase").equals("Running"));
    List<String> daemons = kube.pods("app.kubernetes.io/component=node");

    assertThatThrownBy(this::upgrade).isInstanceOf(IOException.class);

    assertThat(kube.kubectl("logs", "job/ashlar-image-pre-pull"))
        .contains("does not fit on " + full + ", so", "node.overlapUpgrades=false");
    assertThat(kube.field("pod/application", ".status.phase")).isEqualTo("Running");
    assertThat(kube.pods("app.kubernetes.io/component=node")).isEqualTo(daemons);

    kube.kubectl("delete", "pod", "application");
    upgrade();
    installation.awaitRollout();
    assertThat(kube.field("daemonset/ashlar-node", ".spec.updateStrategy.rollingUpdate.maxSurge"))
        .isEqualTo("1");
    // A rollout is complete while the last old pod is still terminating.
    await(
        "the old pods have ended",
        () -> Collections.disjoint(kube.pods("app.kubernetes.io/component=node"), daemons));
  }

  private void upgrade() throws Exception {
    installation.beginUpgrade("node.podAnnotations.rollout=second");
  }

  private long freeMillicores(String node) throws Exception {
    long free = millicores(kube.field("node/" + node, ".status.allocatable.cpu"));
    String requests =
        kube.kubectl(
            "get",
            "pods",
            "--all-namespaces",
            "--field-selector=status.phase=Running,spec.nodeName=" + node,
            "-o",
            "jsonpath={.items[*].spec.containers[*].resources.requests.cpu}");
    for (String request : requests.strip().split(" ")) {
      free -= millicores(request);
    }
    return free;
  }

  private static long millicores(String quantity) {
    return quantity.endsWith("m")
        ? Long.parseLong(quantity.substring(0, quantity.length() - 1))
        : 1000 * Long.parseLong(quantity);
  }
}
