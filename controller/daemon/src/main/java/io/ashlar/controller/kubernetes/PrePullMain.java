package io.ashlar.controller.kubernetes;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The chart's pre-upgrade Job: {@code PrePullMain NAMESPACE} waits until the pre-pull pods have
 * their image. Nodes that are down do not hold up the upgrade. A node that is too full for its pod
 * is skipped too.
 */
final class PrePullMain {
  private static final Logger log = LoggerFactory.getLogger(PrePullMain.class);
  private static final Duration POLL = Duration.ofSeconds(2);

  private PrePullMain() {}

  public static void main(String[] args) throws InterruptedException {
    try (KubernetesClient client = KubernetesClients.open()) {
      int podsBefore = 0;
      String reported = "";
      while (true) {
        Optional<String> obstacle;
        try {
          List<Pod> pods =
              client
                  .pods()
                  .inNamespace(args[0])
                  .withLabel("app.kubernetes.io/name", "ashlar")
                  .withLabel("app.kubernetes.io/component", "image-pre-pull")
                  .list()
                  .getItems();
          obstacle =
              pods.isEmpty() || pods.size() != podsBefore
                  ? Optional.of("the pre-pull pods are being created")
                  : pods.stream()
                      .filter(pod -> isPulling(pod, node -> isReady(client, node)))
                      .findFirst()
                      .map(PrePullMain::describe);
          podsBefore = pods.size();
        } catch (KubernetesClientException failed) {
          obstacle = Optional.of(failed.toString());
        }
        if (obstacle.isEmpty()) {
          return;
        }
        if (!obstacle.get().equals(reported)) {
          reported = obstacle.get();
          log.info("waiting: {}", reported);
        }
        Thread.sleep(POLL);
      }
    }
  }

  static boolean isPulling(Pod pod, Predicate<String> nodeIsReady) {
    String node = pod.getSpec().getNodeName();
    if (node == null) {
      return !Pods.isUnschedulable(pod);
    }
    return !"Failed".equals(pod.getStatus().getPhase())
        && pod.getStatus().getContainerStatuses().stream()
            .allMatch(it -> it.getImageID() == null || it.getImageID().isEmpty())
        && nodeIsReady.test(node);
  }

  private static boolean isReady(KubernetesClient client, String name) {
    Node node = client.nodes().withName(name).get();
    return node != null
        && node.getStatus().getConditions().stream()
            .anyMatch(it -> it.getType().equals("Ready") && it.getStatus().equals("True"));
  }

  private static String describe(Pod pod) {
    return "pod %s on node %s is still pulling the image, or recording its start-up cache"
        .formatted(
            pod.getMetadata().getName(),
            Objects.requireNonNullElse(pod.getSpec().getNodeName(), "(not scheduled)"));
  }
}
