package io.ashlar.controller.kubernetes;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.util.Map;

/** Changes one field of a Node. A full update would drop the fields that our model lacks. */
final class NodePatches {
  private NodePatches() {}

  /** Fails with a conflict if the node has changed since it was read. */
  static void replace(
      KubernetesClient client, Node node, String section, String field, Object value) {
    String patch =
        client
            .getKubernetesSerialization()
            .asJson(
                Map.of(
                    "metadata",
                    Map.of("resourceVersion", node.getMetadata().getResourceVersion()),
                    section,
                    Map.of(field, value)));
    var resource = client.nodes().resource(node);
    (section.equals("status") ? resource.subresource("status") : resource)
        .patch(PatchContext.of(PatchType.JSON_MERGE), patch);
  }

  /** Sets labels, and removes those whose value is null. Fails like {@link #replace}. */
  static void label(KubernetesClient client, Node node, Map<String, String> labels) {
    ObjectNode patch = JsonNodeFactory.instance.objectNode();
    ObjectNode changes =
        patch
            .putObject("metadata")
            .put("resourceVersion", node.getMetadata().getResourceVersion())
            .putObject("labels");
    labels.forEach(changes::put);
    client.nodes().resource(node).patch(PatchContext.of(PatchType.JSON_MERGE), patch.toString());
  }
}
