package io.ashlar.controller.metadata.kubernetes;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ashlar.controller.metadata.ClusterStore;
import io.ashlar.controller.metadata.ClusterStore.Collection;
import io.ashlar.controller.metadata.Records;
import io.ashlar.controller.metadata.embedded.EmbeddedStore;
import io.ashlar.controller.state.ControllerRecord;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/**
 * {@code CustomResourceCapture FIXTURES WORK}: writes the records of the SQLite fixture to a real
 * API server and saves its list responses. The fixture generator compiles and runs this against the
 * release.
 */
final class CustomResourceCapture {
  private CustomResourceCapture() {}

  public static void main(String[] arguments) throws Exception {
    Path fixtures = Path.of(arguments[0]);
    Path work = Path.of(arguments[1]);
    Path database = work.resolve("cluster.db");
    try (InputStream in =
        new GZIPInputStream(Files.newInputStream(fixtures.resolve("cluster.db.gz")))) {
      Files.copy(in, database);
    }
    try (EmbeddedStore source = new EmbeddedStore(database);
        ApiServer server = new ApiServer(work)) {
      KubernetesClient client = server.client();
      KubernetesStore target = new KubernetesStore(client);
      // Only controllers that share a store register in it.
      var _ =
          new Records<>(target, Collection.CONTROLLERS, ControllerRecord.class)
              .create("controller-0", new ControllerRecord("controller-0", "10.77.0.100:7431", 1))
              .orElseThrow();
      for (Collection collection : Collection.values()) {
        for (ClusterStore.Entry entry : source.list(collection).entries()) {
          if (!entry.key().equals("authority")) { // a Secret on Kubernetes
            var _ = target.create(collection, entry.key(), entry.value()).orElseThrow();
          }
        }
        String plural = Resources.of(collection).getPlural();
        String response =
            client.raw("/apis/%s/%s/%s".formatted(Resources.GROUP, Resources.VERSION, plural));
        try (OutputStream out =
            new GZIPOutputStream(
                Files.newOutputStream(
                    fixtures.resolve("custom-resources/" + plural + ".json.gz")))) {
          out.write(response.getBytes(UTF_8));
        }
      }
    }
  }
}
