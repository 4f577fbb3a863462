package io.ashlar.controller.kubernetes;

import static java.net.HttpURLConnection.HTTP_CONFLICT;
import static java.net.HttpURLConnection.HTTP_NOT_FOUND;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.ashlar.controller.metadata.ClusterStore.StoreException;
import io.ashlar.controller.metadata.ClusterStore.Subscription;
import io.ashlar.controller.metadata.kubernetes.Informers;
import io.ashlar.controller.platform.resource.Declared;
import io.ashlar.controller.platform.resource.DeclaredResources;
import io.ashlar.controller.platform.resource.ResourceKind;
import io.ashlar.controller.state.RefusedException;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ListOptionsBuilder;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.base.ResourceDefinitionContext;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** {@link DeclaredResources} with one informer for each kind. */
public final class WatchedResources implements DeclaredResources, AutoCloseable {
  private static final Logger log = LoggerFactory.getLogger(WatchedResources.class);
  private static final Duration RETRY = Duration.ofSeconds(10);
  private static final ObjectMapper JSON =
      JsonMapper.builder()
          .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .defaultPropertyInclusion(
              JsonInclude.Value.construct(
                  JsonInclude.Include.NON_NULL, JsonInclude.Include.NON_NULL))
          .build();

  private final KubernetesClient client;
  private final Map<ResourceKind<?, ?>, Watch<?, ?>> watches = new ConcurrentHashMap<>();
  private volatile boolean closed;

  public WatchedResources(KubernetesClient client) {
    this.client = client;
  }

  @Override
  @SuppressWarnings("unchecked") // a watch is stored under its own kind
  public <S, T> Optional<List<Declared<S, T>>> list(ResourceKind<S, T> kind) {
    return ((Watch<S, T>) watches.computeIfAbsent(kind, _ -> new Watch<>(kind))).list();
  }

  private final class Watch<S, T> {
    private final ResourceKind<S, T> kind;
    private final Map<String, Declared<S, T>> resources = new ConcurrentSkipListMap<>();
    private Optional<Subscription> subscription = Optional.empty();
    private Optional<Long> failedNanos = Optional.empty();

    Watch(ResourceKind<S, T> kind) {
      this.kind = kind;
    }

    synchronized Optional<List<Declared<S, T>>> list() {
      if (subscription.isEmpty()
          && !closed
          && failedNanos.filter(it -> System.nanoTime() - it < RETRY.toNanos()).isEmpty()) {
        start();
      }
      return subscription.map(_ -> List.copyOf(resources.values()));
    }

    private void start() {
      resources.clear();
      var all = client.genericKubernetesResources(context(kind));
      var everywhere = kind.namespaced() ? all.inAnyNamespace() : all;
      try {
        // An informer would log a stack trace at every attempt.
        var _ = everywhere.list(new ListOptionsBuilder().withLimit(1L).build());
        subscription =
            Optional.of(Informers.start(client, everywhere, this::put, resources::remove));
      } catch (StoreException | KubernetesClientException failed) {
        if (failedNanos.isEmpty()) {
          log.warn(
              "{} resources are ignored until they can be listed. If the definition is missing,"
                  + " apply the chart's crds folder with kubectl. {}",
              kind.name(),
              failed.getMessage());
        }
        failedNanos = Optional.of(System.nanoTime());
      }
    }

    /** One unreadable resource must not stop the informer. */
    private void put(String key, GenericKubernetesResource resource) {
      ObjectMeta metadata = resource.getMetadata();
      Map<String, Object> fields = resource.getAdditionalProperties();
      try {
        resources.put(
            key,
            new Declared<>(
                Objects.requireNonNullElse(metadata.getNamespace(), ""),
                metadata.getName(),
                metadata.getUid(),
                metadata.getResourceVersion(),
                metadata.getGeneration(),
                createdMillis(resource),
                JSON.convertValue(fields.getOrDefault("spec", Map.of()), kind.spec()),
                Optional.ofNullable(fields.get("status"))
                    .map(it -> JSON.convertValue(it, kind.status()))));
      } catch (IllegalArgumentException unreadable) {
        log.warn("unreadable {} name={} error={}", kind.name(), key, unreadable.getMessage());
      }
    }

    synchronized void close() {
      subscription.ifPresent(Subscription::close);
    }
  }

  @Override
  public <S, T> void report(ResourceKind<S, T> kind, Declared<S, T> resource, T status) {
    if (resource.status().equals(Optional.of(status))) {
      return;
    }
    GenericKubernetesResource update = new GenericKubernetesResource();
    update.setApiVersion(ResourceKind.GROUP + "/" + ResourceKind.VERSION);
    update.setKind(kind.name());
    update.setMetadata(
        new ObjectMetaBuilder()
            .withNamespace(kind.namespaced() ? resource.namespace() : null)
            .withName(resource.name())
            .withUid(resource.uid())
            .withResourceVersion(resource.version())
            .build());
    update.setAdditionalProperty("status", JSON.convertValue(status, Map.class));
    var all = client.genericKubernetesResources(context(kind));
    try {
      (kind.namespaced() ? all.inNamespace(resource.namespace()) : all)
          .resource(update)
          .updateStatus();
    } catch (KubernetesClientException failed) {
      if (failed.getCode() != HTTP_CONFLICT && failed.getCode() != HTTP_NOT_FOUND) {
        log.warn(
            "status not written kind={} name={} error={}",
            kind.name(),
            resource.qualifiedName(),
            failed.getMessage());
      }
    }
  }

  @Override
  public Optional<Long> enforcedSinceMillis(String name) {
    try {
      var admission = client.admissionRegistration().v1();
      var policy = admission.validatingAdmissionPolicies().withName(name).get();
      var binding = admission.validatingAdmissionPolicyBindings().withName(name).get();
      return policy != null
              && binding != null
              && name.equals(binding.getSpec().getPolicyName())
              && binding.getSpec().getValidationActions().contains("Deny")
          ? Optional.of(Math.max(createdMillis(policy), createdMillis(binding)))
          : Optional.empty();
    } catch (KubernetesClientException failed) {
      throw new RefusedException(
          RefusedException.Kind.UNREACHABLE,
          "the admission policy %s cannot be read: %s",
          name,
          failed.getMessage());
    }
  }

  private static long createdMillis(HasMetadata object) {
    return Instant.parse(object.getMetadata().getCreationTimestamp()).toEpochMilli();
  }

  private static ResourceDefinitionContext context(ResourceKind<?, ?> kind) {
    return new ResourceDefinitionContext.Builder()
        .withGroup(ResourceKind.GROUP)
        .withVersion(ResourceKind.VERSION)
        .withKind(kind.name())
        .withPlural(kind.plural())
        .withNamespaced(kind.namespaced())
        .build();
  }

  @Override
  public void close() {
    closed = true;
    watches.values().forEach(Watch::close);
  }
}
