package io.ashlar.cli.migrate;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ashlar.cli.claim.ClaimId;
import io.ashlar.cli.claim.ObjectApi;
import io.ashlar.cli.claim.Pending;
import io.ashlar.cli.client.ContainerImages;
import io.ashlar.cli.client.Kubernetes;
import io.ashlar.cli.client.binding.Urls;
import io.ashlar.cli.support.ExitCodes;
import io.ashlar.cli.support.Failure;
import java.util.Optional;

/** The pod of one pass. It runs on when the command is interrupted. */
record CopyPod(ObjectApi api, ClaimId claim, String name) {
  private static final String CONTAINER = "copy";
  private static final String DEVICES = "/dev/";

  /** The pod has ended without completing its pass. */
  static final class Failed extends Exception {
    private static final long serialVersionUID = 1L;

    Failed(String reason) {
      super(reason);
    }
  }

  /**
   * @param source the claim to copy; empty to only provision and mount the target
   * @param pinned whether the pod has to run on the workload's node, and does not just prefer it
   */
  record Spec(
      String image,
      Optional<String> source,
      String target,
      boolean block,
      boolean last,
      PodTraits traits,
      boolean pinned) {}

  /** Returns once the pass has succeeded. */
  void run(Spec spec) throws Failed, Failure, Pending, InterruptedException {
    Optional<JsonNode> pod = api.find(path());
    if (pod.isEmpty()) {
      create(manifest(spec));
      throw Pending.waitingFor("pod " + name + " to start");
    }
    if (ObjectApi.isTerminating(pod.get())) {
      throw Pending.waitingFor("pod " + name + " to stop");
    }
    JsonNode status = pod.get().path("status");
    // An injected sidecar may keep the pod itself running.
    JsonNode state =
        status
            .path("containerStatuses")
            .valueStream()
            .filter(it -> it.path("name").asText().equals(CONTAINER))
            .findFirst()
            .orElse(ObjectApi.object())
            .path("state");
    JsonNode ended = state.path("terminated");
    if (ended.path("exitCode").asInt(-1) == 0) {
      return;
    }
    if (ended.isObject() || status.path("phase").asText().equals("Failed")) {
      String message =
          status
              .path("message")
              .asText(ended.path("message").asText(ended.path("reason").asText()));
      // The message is the end of the log, where the progress comes before the error.
      throw new Failed(message.replaceFirst("(?ms).*^ashlar: ", "").strip().replace("\n", " | "));
    }
    if (state.has("running")) {
      throw Pending.progress(api.lastLogLine(path(), CONTAINER));
    }
    throw Pending.waitingFor("pod " + name + " to start" + warning(spec.target()) + warning(name));
  }

  /** Returns once the pod is gone. */
  void remove() throws Failure, Pending, InterruptedException {
    Optional<JsonNode> pod = api.find(path());
    if (pod.isPresent()) {
      api.delete(path(), pod.get());
      if (api.find(path()).isPresent()) {
        throw Pending.waitingFor("pod " + name + " to stop");
      }
    }
  }

  /** Does not wait. */
  void delete() throws Failure, Pending, InterruptedException {
    Optional<JsonNode> pod = api.find(path());
    if (pod.isPresent()) {
      api.delete(path(), pod.get());
    }
  }

  private void create(ObjectNode pod) throws Failure, Pending, InterruptedException {
    try {
      api.create(claim.collection("pods"), pod);
    } catch (Failure refused) {
      if (!refused.getMessage().contains("PodSecurity")) {
        throw refused;
      }
      throw new Failure(
          ExitCodes.FAILED,
          refused.getMessage(),
          "The copy runs as root, to keep the files' owners. For the migration, run: kubectl label --overwrite namespace %s pod-security.kubernetes.io/enforce=baseline"
              .formatted(claim.namespace()));
    }
  }

  private String warning(String object) throws Failure, Pending, InterruptedException {
    String selector = Urls.encode("type=Warning,involvedObject.name=" + object);
    return api.list(claim.collection("events") + "?fieldSelector=" + selector).stream()
        .reduce((_, later) -> later)
        .map(event -> "; " + event.path("message").asText())
        .orElse("");
  }

  ObjectNode manifest(Spec spec) {
    ObjectNode pod = Kubernetes.template("copy-pod");
    pod.withObject("/metadata").put("name", name);
    ObjectNode container = ContainerImages.set(pod.withObject("/spec/containers/0"), spec.image());
    ArrayNode arguments = container.withArray("/args");
    addVolume(pod, "target", spec.target(), spec.block());
    String parent = spec.block() ? DEVICES : "/";
    arguments.add("--to=" + parent + "target");
    if (spec.source().isPresent()) {
      addVolume(pod, "source", spec.source().get(), spec.block());
      arguments.add("--from=" + parent + "source");
    }
    if (spec.last()) {
      arguments.add("--last");
    }
    PodTraits traits = spec.traits();
    pod.withArray("/spec/tolerations").addAll(traits.tolerations());
    if (!traits.seLinuxOptions().isEmpty()) {
      pod.withObject("/spec/securityContext").set("seLinuxOptions", traits.seLinuxOptions());
    }
    if (!traits.seLinuxChangePolicy().isEmpty()) {
      pod.withObject("/spec/securityContext")
          .put("seLinuxChangePolicy", traits.seLinuxChangePolicy());
    }
    if (traits.sysAdmin()) {
      container.withObject("/securityContext").remove("allowPrivilegeEscalation");
      container.withArray("/securityContext/capabilities/add").add("SYS_ADMIN");
    }
    if (!traits.node().isEmpty()) {
      // Not nodeName: WaitForFirstConsumer needs the scheduler.
      ObjectNode affinity = pod.withObject("/spec/affinity/nodeAffinity");
      ObjectNode term =
          spec.pinned()
              ? affinity
                  .withArray("/requiredDuringSchedulingIgnoredDuringExecution/nodeSelectorTerms")
                  .addObject()
              : affinity
                  .withArray("/preferredDuringSchedulingIgnoredDuringExecution")
                  .addObject()
                  .put("weight", 100)
                  .withObject("/preference");
      term.withArray("/matchFields")
          .addObject()
          .put("key", "metadata.name")
          .put("operator", "In")
          .withArray("/values")
          .add(traits.node());
    }
    return pod;
  }

  /**
   * Only the mount is read-only. Asked for that, a driver might change the workload's device too.
   */
  private static void addVolume(ObjectNode pod, String role, String claimName, boolean block) {
    pod.withArray("/spec/volumes")
        .addObject()
        .put("name", role)
        .withObject("/persistentVolumeClaim")
        .put("claimName", claimName);
    ObjectNode container = pod.withObject("/spec/containers/0");
    if (block) {
      container
          .withArray("/volumeDevices")
          .addObject()
          .put("name", role)
          .put("devicePath", DEVICES + role);
    } else {
      container
          .withArray("/volumeMounts")
          .addObject()
          .put("name", role)
          .put("mountPath", "/" + role)
          .put("readOnly", role.equals("source"));
    }
  }

  private String path() {
    return claim.collection("pods") + "/" + name;
  }
}
