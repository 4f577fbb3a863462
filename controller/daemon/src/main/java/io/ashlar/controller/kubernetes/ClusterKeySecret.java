package io.ashlar.controller.kubernetes;

import io.ashlar.controller.metadata.ClusterStore.StoreException;
import io.ashlar.controller.metadata.keys.ClusterKeyStore;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.net.HttpURLConnection;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The cluster key in a Secret. It is not part of the chart and has no owner and none of the chart's
 * labels, so no uninstall, rollback or pruning removes it.
 */
public final class ClusterKeySecret implements ClusterKeyStore {
  private static final Logger log = LoggerFactory.getLogger(ClusterKeySecret.class);
  private static final String ENTRY = "encryption-key";

  private final KubernetesClient client;
  private final String namespace;
  private final String name;

  public ClusterKeySecret(KubernetesClient client, String namespace, String name) {
    this.client = client;
    this.namespace = namespace;
    this.name = name;
  }

  @Override
  public String name() {
    return "Secret " + namespace + "/" + name;
  }

  @Override
  public Optional<String> read() {
    try {
      return key(client.secrets().inNamespace(namespace).withName(name).get());
    } catch (KubernetesClientException failed) {
      throw new StoreException(name() + " cannot be read: " + failed.getMessage(), failed);
    }
  }

  @Override
  public String putIfAbsent(String key) {
    Secret empty =
        new SecretBuilder()
            .withNewMetadata()
            .withNamespace(namespace)
            .withName(name)
            .endMetadata()
            .build();
    while (true) {
      try {
        // RBAC can limit an apply to one name, but not a POST. It owns no field, so it removes
        // none.
        Secret current =
            client.resource(empty).fieldManager("ashlar-cluster-key").serverSideApply();
        Optional<String> existing = key(current);
        if (existing.isPresent()) {
          return existing.get();
        }
        String encoded = Base64.getEncoder().encodeToString(key.getBytes(StandardCharsets.UTF_8));
        client.resource(new SecretBuilder(current).addToData(ENTRY, encoded).build()).update();
        log.info("cluster key generated secret={}/{}: back it up", namespace, name);
        return key;
      } catch (KubernetesClientException failed) {
        if (failed.getCode() != HttpURLConnection.HTTP_CONFLICT) {
          throw new StoreException(name() + " cannot be written: " + failed.getMessage(), failed);
        }
      }
    }
  }

  private static Optional<String> key(Secret secret) {
    return Optional.ofNullable(NamedSecrets.entries(secret).get(ENTRY));
  }
}
