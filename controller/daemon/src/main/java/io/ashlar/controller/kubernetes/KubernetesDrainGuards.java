package io.ashlar.controller.kubernetes;

import io.ashlar.controller.platform.orchestrator.DrainGuards;
import io.ashlar.controller.state.Sha256;
import io.ashlar.model.NodeId;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodTemplate;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.net.HttpURLConnection;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * {@link DrainGuards} as one Deployment and one disruption budget per node. Drains skip DaemonSet
 * pods and refuse unmanaged ones. The chart's PodTemplate defines the pod and owns the Deployments,
 * so Kubernetes removes them with the chart.
 */
final class KubernetesDrainGuards implements DrainGuards, AutoCloseable {
  /** On the PodTemplate: the ValidatingWebhookConfiguration that reports evictions. */
  private static final String WEBHOOK = "ashlar.io/eviction-webhook";

  /** On a Deployment: when its pod's eviction was last requested. */
  private static final String EVICTED_AT = "ashlar.io/eviction-requested";

  /** On a Deployment: changed by every release that relies on it. */
  private static final String RELIED_ON = "ashlar.io/relied-on";

  /** Drains retry an eviction every few seconds, so one that has not for this long has given up. */
  private static final Duration EVICTION_TTL = Duration.ofSeconds(90);

  private static final Duration EVICTION_RENEWAL = Duration.ofSeconds(20);

  private final KubernetesClient client;
  private final String namespace;
  private final String templateName;
  private final Function<NodeId, Set<String>> taints;
  private final EvictionProbe probe;
  private final Projection<PodTemplate> templates;
  private final Projection<Guard> guards;

  /** The UID of the Deployment that each intact budget belongs to. */
  private final Projection<String> budgets;

  /** The guard of each pod that has started, whether it is ready or not. */
  private final Projection<String> started;

  private record Guard(
      NodeId node,
      String uid,
      String templateVersion,
      boolean scaledUp,
      boolean running,
      Set<String> tolerated,
      Instant evictedAt) {
    boolean predatesCordon() {
      return !GuardObjects.passesCordon(tolerated);
    }

    boolean wasEvictedWithin(Duration time) {
      return evictedAt.isAfter(Instant.now().minus(time));
    }
  }

  /**
   * @param taints the keys of a node's NoSchedule taints
   */
  KubernetesDrainGuards(
      KubernetesClient client,
      String namespace,
      String templateName,
      Function<NodeId, Set<String>> taints) {
    this.client = client;
    this.namespace = namespace;
    this.templateName = templateName;
    this.taints = taints;
    probe = new EvictionProbe(client, namespace, templateName);
    templates =
        new Projection<>(
            client,
            client
                .v1()
                .podTemplates()
                .inNamespace(namespace)
                .withField("metadata.name", templateName),
            Optional::of);
    guards =
        new Projection<>(
            client,
            client.apps().deployments().inNamespace(namespace).withLabel(GuardObjects.GUARD_LABEL),
            KubernetesDrainGuards::guard);
    budgets =
        new Projection<>(
            client,
            client
                .policy()
                .v1()
                .podDisruptionBudget()
                .inNamespace(namespace)
                .withLabel(GuardObjects.GUARD_LABEL),
            budget ->
                budget.getMetadata().getOwnerReferences().stream()
                    .filter(_ -> new IntOrString(1).equals(budget.getSpec().getMinAvailable()))
                    .map(OwnerReference::getUid)
                    .findFirst());
    started =
        new Projection<>(
            client,
            client.pods().inNamespace(namespace).withLabel(GuardObjects.GUARD_LABEL),
            pod ->
                Optional.of(pod.getMetadata().getLabels().get(GuardObjects.GUARD_LABEL))
                    .filter(_ -> "Running".equals(pod.getStatus().getPhase()))
                    .filter(_ -> !pod.isMarkedForDeletion()));
  }

  private static Optional<Guard> guard(Deployment deployment) {
    Map<String, String> annotations = deployment.getMetadata().getAnnotations();
    PodSpec pod = deployment.getSpec().getTemplate().getSpec();
    int ready = Objects.requireNonNullElse(deployment.getStatus().getReadyReplicas(), 0);
    return Optional.ofNullable(annotations.get(GuardObjects.NODE))
        .map(node ->
            new Guard(
                new NodeId(node),
                deployment.getMetadata().getUid(),
                annotations.getOrDefault(GuardObjects.TEMPLATE_VERSION, ""),
                deployment.getSpec().getReplicas() > 0,
                ready > 0,
                pod.getTolerations().stream()
                    .map(it -> Objects.requireNonNullElse(it.getKey(), ""))
                    .collect(Collectors.toSet()),
                instant(annotations.getOrDefault(EVICTED_AT, ""))));
  }

  private static Instant instant(String text) {
    try {
      return Instant.parse(text);
    } catch (DateTimeParseException absent) {
      return Instant.EPOCH;
    }
  }

  @Override
  public Set<NodeId> nodes() {
    return guards.all().map(Guard::node).collect(Collectors.toSet());
  }

  @Override
  public boolean isRunning(NodeId node) {
    return find(node).filter(it -> it.running() && hasBudget(it)).isPresent();
  }

  private boolean hasBudget(Guard guard) {
    return budgets.get(namespace + "/" + name(guard.node())).equals(Optional.of(guard.uid()));
  }

  /** A pod that does not tolerate the cordon was scheduled before it. */
  @Override
  public boolean predatesCordon(NodeId node) {
    return find(node).filter(Guard::predatesCordon).isPresent();
  }

  @Override
  public void ensure(NodeId node, boolean mayReplace) {
    PodTemplate template =
        templates
            .all()
            .findAny()
            .orElseThrow(() ->
                new IllegalStateException(
                    "PodTemplate %s/%s is missing, so drains are not protected: run helm upgrade"
                        .formatted(namespace, templateName)));
    Optional<Guard> guard = find(node);
    if (guard.filter(it -> isCurrent(it, template, mayReplace)).isEmpty()) {
      Set<String> tolerated = GuardObjects.tolerable(taints.apply(node));
      apply(
          GuardObjects.budget(
              apply(GuardObjects.deployment(name(node), node, template, tolerated))));
    } else if (!hasBudget(guard.get())) {
      Optional.ofNullable(deployment(node).get()).map(GuardObjects::budget).ifPresent(this::apply);
    }
  }

  private boolean isCurrent(Guard guard, PodTemplate template, boolean mayReplace) {
    Set<String> nodeTaints = taints.apply(guard.node());
    // An unready pod on a dead node blocks a drain too, which would take its replacement for
    // success.
    boolean cannotStart =
        !guard.running()
            && !guard.tolerated().containsAll(GuardObjects.tolerable(nodeTaints))
            && started.all().noneMatch(name(guard.node())::equals);
    boolean cordonHasEnded = !guard.predatesCordon() && !GuardObjects.passesCordon(nodeTaints);
    boolean outdated = !guard.templateVersion().equals(template.getMetadata().getResourceVersion());
    return guard.scaledUp() && !cannotStart && !cordonHasEnded && !(mayReplace && outdated);
  }

  private <R extends HasMetadata> R apply(R resource) {
    return client
        .resource(resource)
        .fieldManager("ashlar-controller")
        .forceConflicts()
        .serverSideApply();
  }

  @Override
  public void remove(NodeId node) {
    deployment(node).delete();
  }

  /**
   * Reads this guard's version, changes those of the others, and deletes this one if its version is
   * the same. Of two leaders that rely on each other's guard, one finds that guard gone or its own
   * changed.
   */
  @Override
  public boolean release(NodeId node, Set<NodeId> reliedOn) {
    Deployment guard = deployment(node).get();
    if (guard == null) {
      return true;
    }
    String version = guard.getMetadata().getResourceVersion();
    try {
      for (NodeId other : reliedOn) {
        Deployment now = annotate(other, RELIED_ON, UUID.randomUUID().toString());
        if (guard(now).filter(it -> it.running() && isSameAsCached(it)).isEmpty()) {
          return false;
        }
      }
      deployment(node).lockResourceVersion(version).delete();
      return true;
    } catch (KubernetesClientException failed) {
      if (failed.getCode() == HttpURLConnection.HTTP_NOT_FOUND
          || failed.getCode() == HttpURLConnection.HTTP_CONFLICT) {
        return false;
      }
      throw failed;
    }
  }

  /** The decision was made from the cache, which may predate a replacement of the guard. */
  private boolean isSameAsCached(Guard now) {
    return find(now.node())
        .filter(it -> it.uid().equals(now.uid()) && it.predatesCordon() == now.predatesCordon())
        .isPresent();
  }

  @Override
  public Optional<Set<NodeId>> evictions() {
    return webhook()
        .filter(_ -> probe.isReachable())
        .map(_ ->
            guards
                .all()
                .filter(it -> it.wasEvictedWithin(EVICTION_TTL))
                .map(Guard::node)
                .collect(Collectors.toSet()));
  }

  /** The name of the ValidatingWebhookConfiguration that reports evictions, if there is one. */
  Optional<String> webhook() {
    return templates.all().findAny().map(it -> it.getMetadata().getAnnotations().get(WEBHOOK));
  }

  /** Records the request for the leader, which may be another controller. Blocks. */
  void noteEviction(String pod) {
    guards
        .all()
        .filter(it -> pod.startsWith(name(it.node()) + "-"))
        .filter(it -> !it.wasEvictedWithin(EVICTION_RENEWAL))
        .forEach(it -> annotate(it.node(), EVICTED_AT, Instant.now().toString()));
  }

  private Deployment annotate(NodeId node, String key, String value) {
    var patch = Map.of("metadata", Map.of("annotations", Map.of(key, value)));
    return deployment(node)
        .patch(
            PatchContext.of(PatchType.JSON_MERGE),
            client.getKubernetesSerialization().asJson(patch));
  }

  private Resource<Deployment> deployment(NodeId node) {
    return client.apps().deployments().inNamespace(namespace).withName(name(node));
  }

  private Optional<Guard> find(NodeId node) {
    return guards.get(namespace + "/" + name(node));
  }

  /** Node names can be too long for a label value. */
  private String name(NodeId node) {
    return templateName + "-" + Sha256.hex(node.value()).substring(0, 12);
  }

  @Override
  public void close() {
    started.close();
    budgets.close();
    guards.close();
    templates.close();
  }
}
