package io.ashlar.controller.kubernetes;

import io.ashlar.controller.kubernetes.admission.PodAdmission;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Finds out whether the API server calls the pod webhook, which fails open. The webhook also gets
 * dry runs of a controller's record, and refuses them.
 */
final class PlacementProbe {
  /** Outlasts the restart of a controller, during which single requests fail. */
  private static final int MISSES_MAX = 8;

  private final KubernetesClient client;
  private final AtomicInteger misses = new AtomicInteger();

  PlacementProbe(KubernetesClient client) {
    this.client = client;
  }

  /** Blocks. Only an admitted request counts as a miss, so an outage of the API server does not. */
  void step() {
    try {
      client.raw(
          "/apis/ashlar.io/v1alpha1/ashlarcontrollers?dryRun=All",
          "POST",
          Map.of(
              "apiVersion", "ashlar.io/v1alpha1",
              "kind", "AshlarController",
              "metadata", Map.of("generateName", "webhook-probe-")));
      misses.incrementAndGet();
    } catch (KubernetesClientException refused) {
      if (refused.getCode() == PodAdmission.PROBE_STATUS) {
        misses.set(0);
      }
    }
  }

  boolean isNeverCalled() {
    return misses.get() >= MISSES_MAX;
  }
}
