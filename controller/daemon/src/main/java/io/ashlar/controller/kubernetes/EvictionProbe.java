package io.ashlar.controller.kubernetes;

import io.ashlar.controller.platform.EvictionProbes;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out whether the API server reaches the eviction webhook, which a firewall may prevent. It
 * evicts a pod that does not exist: the webhook refuses that one request, and without the webhook
 * the pod is not found. Thread-safe.
 */
final class EvictionProbe {
  private static final Logger log = LoggerFactory.getLogger(EvictionProbe.class);
  private static final Duration INTERVAL = Duration.ofSeconds(10);

  /** Outlasts the restart of a controller, during which single requests fail. */
  private static final int FAILURES_MAX = 6;

  private final KubernetesClient client;
  private final String namespace;
  private final String pod;
  private long nextNanos = System.nanoTime();
  private int failures;

  EvictionProbe(KubernetesClient client, String namespace, String guardPrefix) {
    this.client = client;
    this.namespace = namespace;
    this.pod = guardPrefix + EvictionProbes.SUFFIX;
  }

  /** Blocks for a request if the last one is old. */
  synchronized boolean isReachable() {
    if (System.nanoTime() - nextNanos >= 0) {
      nextNanos = System.nanoTime() + INTERVAL.toNanos();
      failures = isRefused() ? 0 : failures + 1;
      if (failures == FAILURES_MAX) {
        log.warn(
            "the API server does not reach the webhook, so every cordon counts as a drain: open"
                + " the controllers' webhook port to it");
      }
    }
    return failures < FAILURES_MAX;
  }

  private boolean isRefused() {
    try {
      client.pods().inNamespace(namespace).withName(pod).evict();
      return false;
    } catch (KubernetesClientException failed) {
      return failed.getCode() == EvictionProbes.STATUS;
    }
  }
}
