package io.ashlar.controller.metadata.kubernetes;

import io.ashlar.controller.metadata.ClusterStore.StoreException;
import io.ashlar.controller.metadata.ClusterStore.Subscription;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.Informable;
import io.fabric8.kubernetes.client.informers.SharedIndexInformer;
import io.fabric8.kubernetes.client.informers.cache.ReducedStateItemStore;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Informers that list in pages and retain only names, so that callers keep what they need. */
public final class Informers {
  static final long PAGE_SIZE = 500;

  private Informers() {}

  /**
   * Delivers all objects before it returns, then every change. The callbacks run one at a time and
   * must not block. Keys are {@code name} or {@code namespace/name}.
   *
   * @throws StoreException if the initial listing fails; later failures are retried
   */
  public static <R extends HasMetadata> Subscription start(
      KubernetesClient client,
      Informable<R> resources,
      BiConsumer<String, R> put,
      Consumer<String> remove) {
    SharedIndexInformer<R> informer = resources.withLimit(PAGE_SIZE).runnableInformer(0);
    // Event handlers run asynchronously; only the item store is current when run() returns.
    informer.itemStore(
        new ReducedStateItemStore<R>(
            ReducedStateItemStore.NAME_KEY_STATE,
            informer.getApiTypeClass(),
            client.getKubernetesSerialization()) {
          @Override
          public R put(String key, R resource) {
            put.accept(key, resource);
            return super.put(key, resource);
          }

          @Override
          public R remove(String key) {
            remove.accept(key);
            return super.remove(key);
          }
        });
    try {
      informer.removeNamespaceIndex().exceptionHandler((started, _) -> started).run();
    } catch (KubernetesClientException failed) {
      informer.close();
      throw new StoreException(
          "watching the Kubernetes API failed: " + failed.getMessage(), failed);
    }
    return informer::close;
  }
}
