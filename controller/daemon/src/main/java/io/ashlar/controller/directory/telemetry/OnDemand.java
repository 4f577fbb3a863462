package io.ashlar.controller.directory.telemetry;

import com.google.common.cache.CacheBuilder;
import com.google.common.cache.CacheLoader;
import com.google.common.cache.LoadingCache;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Queries peers in parallel, each at most once a second however many clients ask. Thread-safe. */
final class OnDemand<K, V> {
  /** Of one query. API requests must stay short while a peer hangs. */
  static final Duration TIMEOUT = Duration.ofMillis(1500);

  private final LoadingCache<K, CompletableFuture<Optional<V>>> responses;

  /**
   * @param query empty if the peer does not respond within {@link #TIMEOUT}
   */
  OnDemand(Function<K, Optional<V>> query) {
    responses =
        CacheBuilder.newBuilder()
            .expireAfterWrite(Duration.ofSeconds(1))
            .build(
                CacheLoader.from(peer ->
                    CompletableFuture.supplyAsync(
                        () -> query.apply(peer), Thread::startVirtualThread)));
  }

  /** Omits the peers that did not respond. */
  Map<K, V> get(List<K> peers) {
    Map<K, CompletableFuture<Optional<V>>> pending = new LinkedHashMap<>();
    peers.forEach(peer -> pending.computeIfAbsent(peer, responses::getUnchecked));
    Map<K, V> results = new LinkedHashMap<>();
    pending.forEach((peer, response) -> response.join().ifPresent(it -> results.put(peer, it)));
    return results;
  }

  void invalidate(K peer) {
    responses.invalidate(peer);
  }
}
