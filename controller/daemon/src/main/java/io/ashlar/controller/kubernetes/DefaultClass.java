package io.ashlar.controller.kubernetes;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.storage.StorageClass;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.time.Instant;
import java.util.Map;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides {@code storageClass.default=auto} for a chart that was rendered without a cluster, as by
 * Argo CD. A class that is already marked either way is left alone.
 */
public final class DefaultClass {
  private static final Logger log = LoggerFactory.getLogger(DefaultClass.class);
  private static final String MARK = "storageclass.kubernetes.io/is-default-class";
  private static final String BETA_MARK = "storageclass.beta.kubernetes.io/is-default-class";

  private final KubernetesClient client;
  private final String namespace;

  public DefaultClass(KubernetesClient client, String namespace) {
    this.client = client;
    this.namespace = namespace;
  }

  public void decide() {
    var classes = client.storage().v1().storageClasses();
    for (StorageClass own :
        classes.withLabel("ashlar.io/default-class", "auto").list().getItems()) {
      if (own.getMetadata().getAnnotations().containsKey(MARK)) {
        continue;
      }
      boolean isDefault =
          classes.list().getItems().stream().noneMatch(DefaultClass::isDefault) || wasDefault(own);
      client
          .resource(own)
          .patch(
              PatchContext.of(PatchType.JSON_MERGE),
              client
                  .getKubernetesSerialization()
                  .asJson(
                      Map.of(
                          "metadata",
                          Map.of("annotations", Map.of(MARK, Boolean.toString(isDefault))))));
      log.info("storage class marked name={} default={}", own.getMetadata().getName(), isDefault);
    }
  }

  private static boolean isDefault(StorageClass any) {
    return Stream.of(MARK, BETA_MARK)
        .map(any.getMetadata().getAnnotations()::get)
        .anyMatch("true"::equals);
  }

  /**
   * Charts up to 0.2.0 marked their class regardless of others, and applying a newer one removes
   * the mark. Such a class was there when the first controller ran, and the Role of the newer
   * charts was not.
   */
  private boolean wasDefault(StorageClass own) {
    HasMetadata role =
        client.rbac().roles().inNamespace(namespace).withName("ashlar-upgrade").require();
    Instant firstRun =
        client
            .genericKubernetesResources("ashlar.io/v1alpha1", "AshlarCluster")
            .list()
            .getItems()
            .stream()
            .map(DefaultClass::created)
            .min(Instant::compareTo)
            .orElseThrow();
    return !created(own).isAfter(firstRun) && firstRun.isBefore(created(role));
  }

  private static Instant created(HasMetadata object) {
    return Instant.parse(object.getMetadata().getCreationTimestamp());
  }
}
