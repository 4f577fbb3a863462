package io.ashlar.controller.kubernetes;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import io.ashlar.controller.platform.orchestrator.HookPods;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.state.RefusedException.Kind;
import io.fabric8.kubernetes.api.model.ListOptionsBuilder;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodList;
import io.fabric8.kubernetes.api.model.authorization.v1.SelfSubjectAccessReviewBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.ExecWatch;
import io.fabric8.kubernetes.client.dsl.PodResource;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * A namespace opts in to hooks by binding the role ashlar-hooks, so the controllers can run
 * commands nowhere else. Thread-safe.
 */
final class KubernetesHookPods implements HookPods {
  private static final String MARK = "ashlar.io/post-snapshot-due";
  private static final String CONTAINER = "ashlar.io/hook-container";
  private static final Duration DENIAL_CACHE_TIME = Duration.ofSeconds(10);

  private final KubernetesClient client;

  /** By namespace, when it was last found not to have opted in. */
  private final Cache<String, Long> deniedNanos =
      CacheBuilder.newBuilder().maximumSize(10_000).build();

  /** By namespace. They are only reported, so one listing serves all the volumes of a run. */
  private final Cache<String, List<Pod>> skipped =
      CacheBuilder.newBuilder().expireAfterWrite(DENIAL_CACHE_TIME).build();

  KubernetesHookPods(KubernetesClient client) {
    this.client = client;
  }

  @Override
  public List<HookPod> using(String namespace, String claim) {
    boolean permitted = call(() -> hasOptedIn(namespace));
    List<Pod> pods =
        permitted
            ? withHooks(call(client.pods().inNamespace(namespace)::list))
            : skipped.asMap().computeIfAbsent(namespace, this::listSkipped);
    return pods.stream()
        .filter(pod ->
            pod.getSpec().getVolumes().stream()
                .anyMatch(it -> Pods.claimName(pod, it).equals(Optional.of(claim))))
        .map(pod -> describe(pod, permitted))
        .toList();
  }

  /** Most namespaces have no hooks, so a failed listing is not held against their backups. */
  private List<Pod> listSkipped(String namespace) {
    try {
      return withHooks(
          client
              .pods()
              .inNamespace(namespace)
              .list(new ListOptionsBuilder().withResourceVersion("0").build()));
    } catch (KubernetesClientException failed) {
      return List.of();
    }
  }

  private static List<Pod> withHooks(PodList pods) {
    return pods.getItems().stream()
        .filter(pod ->
            isRunning(pod)
                && Stream.of(PRE, POST).anyMatch(pod.getMetadata().getAnnotations()::containsKey))
        .toList();
  }

  /** During an outage of the API server, a namespace that had not opted in still has not. */
  private boolean hasOptedIn(String namespace) {
    Long denied = deniedNanos.getIfPresent(namespace);
    if (denied != null && System.nanoTime() - denied < DENIAL_CACHE_TIME.toNanos()) {
      return false;
    }
    var review =
        new SelfSubjectAccessReviewBuilder()
            .withNewSpec()
            .withNewResourceAttributes()
            .withNamespace(namespace)
            .withResource("pods")
            .withSubresource("exec")
            .withVerb("create")
            .endResourceAttributes()
            .endSpec()
            .build();
    try {
      if (Boolean.TRUE.equals(
          client
              .authorization()
              .v1()
              .selfSubjectAccessReview()
              .create(review)
              .getStatus()
              .getAllowed())) {
        deniedNanos.invalidate(namespace);
        return true;
      }
    } catch (KubernetesClientException failed) {
      if (denied == null) {
        throw failed;
      }
    }
    deniedNanos.put(namespace, System.nanoTime());
    return false;
  }

  private static boolean isRunning(Pod pod) {
    return "Running".equals(pod.getStatus().getPhase());
  }

  private static HookPod describe(Pod pod, boolean permitted) {
    ObjectMeta meta = pod.getMetadata();
    String container =
        Stream.of(CONTAINER, "kubectl.kubernetes.io/default-container")
            .map(meta.getAnnotations()::get)
            .filter(Objects::nonNull)
            .findFirst()
            .orElse(pod.getSpec().getContainers().getFirst().getName());
    return new HookPod(
        meta.getNamespace(),
        meta.getName(),
        meta.getUid(),
        container,
        meta.getAnnotations(),
        permitted);
  }

  @Override
  public List<HookPod> marked() {
    var fromCache = new ListOptionsBuilder().withResourceVersion("0").build();
    return call(() -> client.pods().inAnyNamespace().withLabel(MARK).list(fromCache))
        .getItems()
        .stream()
        .filter(pod -> isRunning(pod) && call(() -> hasOptedIn(pod.getMetadata().getNamespace())))
        .map(pod -> describe(pod, true))
        .toList();
  }

  @Override
  public Optional<String> markOf(HookPod pod) {
    return current(pod).map(it -> it.getMetadata().getLabels().get(MARK));
  }

  private Optional<Pod> current(HookPod pod) {
    return Optional.ofNullable(call(resource(pod)::get))
        .filter(it -> isRunning(it) && it.getMetadata().getUid().equals(pod.uid()));
  }

  /** The UID is immutable, so the patch fails on a new pod of the same name. */
  @Override
  public void mark(HookPod pod, String token) {
    patch(
        pod,
        PatchType.JSON_MERGE,
        Map.of("metadata", Map.of("uid", pod.uid(), "labels", Map.of(MARK, token))));
  }

  @Override
  public void unmark(HookPod pod, String token) {
    String path = "/metadata/labels/" + MARK.replace("/", "~1");
    if (markOf(pod).equals(Optional.of(token))) {
      patch(
          pod,
          PatchType.JSON,
          List.of(
              Map.of("op", "test", "path", path, "value", token),
              Map.of("op", "remove", "path", path)));
    }
  }

  private void patch(HookPod pod, PatchType type, Object patch) {
    var _ =
        call(() ->
            resource(pod)
                .patch(PatchContext.of(type), client.getKubernetesSerialization().asJson(patch)));
  }

  /** The output is dropped: it may hold secrets, and a failure is stored in the backup. */
  @Override
  public Optional<String> exec(HookPod pod, List<String> command, Duration timeout) {
    if (current(pod).isEmpty()) {
      return Optional.of("did not run: the pod has stopped");
    }
    try (ExecWatch running =
        call(() ->
            resource(pod)
                .inContainer(pod.container())
                .writingOutput(OutputStream.nullOutputStream())
                .writingError(OutputStream.nullOutputStream())
                .withReadyWaitTimeout(0)
                .exec(command.toArray(String[]::new)))) {
      Integer code = running.exitCode().get(timeout.toMillis(), TimeUnit.MILLISECONDS);
      if (code == null || code < 0) {
        throw new RefusedException(
            Kind.UNREACHABLE, "it could not be started, or its connection broke");
      }
      return Optional.of(code).filter(it -> it != 0).map(it -> "exited with status " + it);
    } catch (TimeoutException slow) {
      return Optional.of("timed out after %d s".formatted(timeout.toSeconds()));
    } catch (ExecutionException failed) {
      throw new RefusedException(Kind.UNREACHABLE, "%s", failed.getCause().getMessage());
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
      throw new RefusedException(Kind.UNREACHABLE, "the controller is stopping");
    }
  }

  private PodResource resource(HookPod pod) {
    return client.pods().inNamespace(pod.namespace()).withName(pod.name());
  }

  private static <T> T call(Supplier<T> request) {
    try {
      return request.get();
    } catch (KubernetesClientException failed) {
      throw new RefusedException(
          Kind.UNREACHABLE,
          "%s",
          failed.getStatus() == null ? failed.getMessage() : failed.getStatus().getMessage());
    }
  }
}
