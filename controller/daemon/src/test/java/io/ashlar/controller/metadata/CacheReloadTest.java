package io.ashlar.controller.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.reflect.Reflection;
import io.ashlar.controller.metadata.embedded.EmbeddedStore;
import io.ashlar.controller.state.StoreAge;
import java.lang.reflect.InvocationHandler;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class CacheReloadTest {
  @Test
  void listenersHearOfChangesThatTheWatchMissedOnceTheCacheHasThem(@TempDir Path folder) {
    try (ClusterStore real = new EmbeddedStore(folder.resolve("cluster.db"))) {
      ClusterStore store = withSilentWatches(real);
      Records<StoreAge> writer =
          new Records<>(store, ClusterStore.Collection.CLUSTER, StoreAge.class);
      CachedRecords<StoreAge> cached =
          new Records<>(store, ClusterStore.Collection.CLUSTER, StoreAge.class).cached();
      Records.Versioned<StoreAge> deleted = writer.create("deleted", StoreAge.ZERO).orElseThrow();
      cached.load(() -> 0);
      Map<String, Boolean> seen = new HashMap<>();
      cached.onChange(key -> seen.put(key, cached.get(key).isPresent()));

      writer.delete(deleted);
      writer.create("created", StoreAge.ZERO);
      cached.load(() -> 0);

      assertThat(seen).isEqualTo(Map.of("deleted", false, "created", true));
    }
  }

  private static ClusterStore withSilentWatches(ClusterStore store) {
    ClusterStore.Subscription silent = () -> {};
    return Reflection.newProxy(
        ClusterStore.class,
        (proxy, method, arguments) ->
            switch (method.getName()) {
              case "watch" -> silent;
              case "mirror" -> InvocationHandler.invokeDefault(proxy, method, arguments);
              default -> method.invoke(store, arguments);
            });
  }
}
