package io.ashlar.controller.kubernetes;

import io.ashlar.controller.orchestrator.DrainGuards;
import io.ashlar.controller.state.Sha256;
import io.ashlar.model.NodeId;
import io.fabric8.kubernetes.api.model.PodTemplate;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.DeploymentBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * {@link DrainGuards} as one Deployment per node, under the chart's disruption budget. Drains skip
 * DaemonSet pods and refuse unmanaged ones. The chart's PodTemplate defines the pod and owns the
 * Deployments, so Kubernetes removes them with the chart.
 */
final class KubernetesDrainGuards implements DrainGuards, AutoCloseable {
  private static final String GUARD_LABEL = "ashlar.io/drain-guard";
  private static final String NODE = "ashlar.io/node";
  private static final String TEMPLATE_VERSION = "ashlar.io/template-version";

  private final KubernetesClient client;
  private final String namespace;
  private final String templateName;
  private final Projection<PodTemplate> templates;
  private final Projection<Guard> guards;

  private record Guard(String node, String templateVersion, boolean scaledUp, boolean running) {}

  KubernetesDrainGuards(KubernetesClient client, String namespace, String templateName) {
    this.client = client;
    this.namespace = namespace;
    this.templateName = templateName;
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
            client.apps().deployments().inNamespace(namespace).withLabel(GUARD_LABEL),
            KubernetesDrainGuards::guard);
  }

  private static Optional<Guard> guard(Deployment deployment) {
    Map<String, String> annotations = deployment.getMetadata().getAnnotations();
    int ready = Objects.requireNonNullElse(deployment.getStatus().getReadyReplicas(), 0);
    return Optional.ofNullable(annotations.get(NODE))
        .map(
            node ->
                new Guard(
                    node,
                    annotations.getOrDefault(TEMPLATE_VERSION, ""),
                    deployment.getSpec().getReplicas() > 0,
                    ready > 0));
  }

  @Override
  public Set<NodeId> nodes() {
    return guards.all().map(guard -> new NodeId(guard.node())).collect(Collectors.toSet());
  }

  @Override
  public boolean isRunning(NodeId node) {
    return find(node).filter(Guard::running).isPresent();
  }

  @Override
  public void ensure(NodeId node, boolean mayReplace) {
    PodTemplate template =
        templates
            .all()
            .findAny()
            .orElseThrow(
                () ->
                    new IllegalStateException(
                        "PodTemplate %s/%s is missing, so drains are not protected: run helm upgrade"
                            .formatted(namespace, templateName)));
    if (find(node)
        .filter(
            it ->
                it.scaledUp()
                    && (!mayReplace
                        || it.templateVersion()
                            .equals(template.getMetadata().getResourceVersion())))
        .isEmpty()) {
      client
          .resource(deployment(node, template))
          .fieldManager("ashlar-controller")
          .forceConflicts()
          .serverSideApply();
    }
  }

  @Override
  public void remove(NodeId node) {
    client.apps().deployments().inNamespace(namespace).withName(name(node)).delete();
  }

  private Optional<Guard> find(NodeId node) {
    return guards.get(namespace + "/" + name(node));
  }

  /** Node names can be too long for a label value. */
  private String name(NodeId node) {
    return templateName + "-" + Sha256.hex(node.value()).substring(0, 12);
  }

  private Deployment deployment(NodeId node, PodTemplate template) {
    Map<String, String> selector = Map.of(GUARD_LABEL, name(node));
    return new DeploymentBuilder()
        .withNewMetadata()
        .withName(name(node))
        .withNamespace(namespace)
        .withLabels(selector)
        .addToAnnotations(NODE, node.value())
        .addToAnnotations(TEMPLATE_VERSION, template.getMetadata().getResourceVersion())
        .addNewOwnerReference()
        .withApiVersion("v1")
        .withKind("PodTemplate")
        .withName(templateName)
        .withUid(template.getMetadata().getUid())
        .endOwnerReference()
        .endMetadata()
        .withNewSpec()
        .withReplicas(1)
        .withRevisionHistoryLimit(0)
        .withNewSelector()
        .withMatchLabels(selector)
        .endSelector()
        .withNewTemplateLike(template.getTemplate())
        .editMetadata()
        .addToLabels(selector)
        .endMetadata()
        .editSpec()
        .withNodeName(node.value())
        .endSpec()
        .endTemplate()
        .endSpec()
        .build();
  }

  @Override
  public void close() {
    guards.close();
    templates.close();
  }
}
