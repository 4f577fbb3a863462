package io.ashlar.controller.metadata.kubernetes;

import static java.net.HttpURLConnection.HTTP_FORBIDDEN;

import io.ashlar.controller.metadata.ClusterStore.Collection;
import io.ashlar.controller.metadata.ClusterStore.StoreException;
import io.fabric8.kubernetes.api.model.apiextensions.v1.CustomResourceDefinition;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings the custom resource definitions up to this release when a controller starts, because Helm
 * installs them but never upgrades them. Definitions only gain fields, and are never downgraded.
 */
public final class CrdInstaller {
  private static final Logger log = LoggerFactory.getLogger(CrdInstaller.class);

  /** Annotation of a definition; raised with every change to it. The first release has none. */
  static final String REVISION = "ashlar.io/definition-revision";

  private CrdInstaller() {}

  public static void upgrade(KubernetesClient client) {
    upgrade(
        client, Stream.of(Collection.values()).map(it -> Resources.of(it).getPlural()).toList());
  }

  /** The same for kinds that hold no records. A missing definition is created. */
  public static void upgrade(KubernetesClient client, List<String> plurals) {
    for (String plural : plurals) {
      CustomResourceDefinition bundled = bundled(client, plural);
      String name = bundled.getMetadata().getName();
      try {
        CustomResourceDefinition installed = client.resource(bundled).get();
        if (installed == null || revision(installed) < revision(bundled)) {
          client
              .resource(bundled)
              .fieldManager("ashlar-controller")
              .forceConflicts()
              .serverSideApply();
          log.info(
              "custom resource definition upgraded name={} revision={}", name, revision(bundled));
        }
      } catch (KubernetesClientException failed) {
        if (failed.getCode() != HTTP_FORBIDDEN) {
          throw new StoreException("upgrading " + name + " failed: " + failed.getMessage(), failed);
        }
        log.warn("no permission to upgrade {}: apply the chart's crds folder with kubectl", name);
      }
    }
  }

  private static CustomResourceDefinition bundled(KubernetesClient client, String plural) {
    try (InputStream yaml = CrdInstaller.class.getResourceAsStream(plural + ".yaml")) {
      return client.getKubernetesSerialization().unmarshal(yaml, CustomResourceDefinition.class);
    } catch (IOException broken) {
      throw new UncheckedIOException(broken);
    }
  }

  private static int revision(CustomResourceDefinition definition) {
    String text = definition.getMetadata().getAnnotations().getOrDefault(REVISION, "");
    return text.matches("[0-9]{1,9}") ? Integer.parseInt(text) : 0;
  }
}
