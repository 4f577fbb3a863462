package io.ashlar.controller.kubernetes;

import io.ashlar.controller.metadata.ClusterStore.Subscription;
import io.ashlar.controller.metadata.kubernetes.Informers;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.Informable;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/** An informer's objects, reduced to what the controller needs of them. Thread-safe. */
final class Projection<V> implements AutoCloseable {
  private final Map<String, V> values = new ConcurrentHashMap<>();
  private final Subscription informer;

  /**
   * Blocks until all objects are listed.
   *
   * @param reduce empty for objects of no interest
   */
  <R extends HasMetadata> Projection(
      KubernetesClient client, Informable<R> resources, Function<R, Optional<V>> reduce) {
    this(client, resources, reduce, _ -> {});
  }

  /**
   * @param deleted receives the last value of each deleted object
   */
  <R extends HasMetadata> Projection(
      KubernetesClient client,
      Informable<R> resources,
      Function<R, Optional<V>> reduce,
      Consumer<V> deleted) {
    informer =
        Informers.start(
            client,
            resources,
            (key, resource) -> values.compute(key, (_, _) -> reduce.apply(resource).orElse(null)),
            key -> Optional.ofNullable(values.remove(key)).ifPresent(deleted));
  }

  /** By {@code name}, or {@code namespace/name}. */
  Optional<V> get(String key) {
    return Optional.ofNullable(values.get(key));
  }

  Set<String> keys() {
    return Set.copyOf(values.keySet());
  }

  Stream<V> all() {
    return values.values().stream();
  }

  @Override
  public void close() {
    informer.close();
  }
}
