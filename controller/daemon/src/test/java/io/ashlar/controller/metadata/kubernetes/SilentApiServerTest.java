package io.ashlar.controller.metadata.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.Watch;
import io.fabric8.kubernetes.client.Watcher;
import io.fabric8.kubernetes.client.WatcherException;
import java.nio.file.Path;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One of several API servers loses power, so that its connections are never reset. */
@Tag("server")
final class SilentApiServerTest {
  private final BlockingQueue<String> watched = new LinkedBlockingQueue<>();

  @Test
  void requestsAndWatchesMoveToNewConnections(@TempDir Path folder) throws Exception {
    try (ApiServer server = new ApiServer(folder);
        SilencingRelay relay = new SilencingRelay(server.port())) {
      KubernetesClient client = server.client(ApiServer.TOKEN, relay.port());
      String start = create(client, "first");
      try (Watch _ =
          client
              .configMaps()
              .inNamespace("default")
              .withResourceVersion(start)
              .watch(new Names())) {
        create(client, "before");
        assertThat(watched.poll(1, TimeUnit.MINUTES)).isEqualTo("before");
        int connections = relay.connections();
        Thread.sleep(10_000);
        assertThat(relay.connections()).as("an idle watch stays").isEqualTo(connections);

        relay.silenceOpenConnections();
        create(server.client(), "meanwhile");
        assertThatThrownBy(() -> create(client, "lost"))
            .isInstanceOf(KubernetesClientException.class);
        Thread.sleep(1_000); // the caller's own timeout may have come first
        create(client, "after");

        assertThat(watched.poll(1, TimeUnit.MINUTES)).isEqualTo("meanwhile");
        assertThat(watched.poll(1, TimeUnit.MINUTES)).as("no write is repeated").isEqualTo("after");
      }
    }
  }

  /** Returns its resource version. */
  private static String create(KubernetesClient client, String name) {
    ConfigMap map = new ConfigMapBuilder().withNewMetadata().withName(name).endMetadata().build();
    return client
        .configMaps()
        .inNamespace("default")
        .resource(map)
        .create()
        .getMetadata()
        .getResourceVersion();
  }

  private final class Names implements Watcher<ConfigMap> {
    @Override
    public void eventReceived(Action action, ConfigMap map) {
      watched.add(map.getMetadata().getName());
    }

    @Override
    public void onClose(WatcherException cause) {
      watched.add("closed: " + cause);
    }
  }
}
