package io.ashlar.cli.bench;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ashlar.cli.claim.ObjectApi;
import io.ashlar.cli.claim.Pending;
import io.ashlar.cli.client.ContainerImages;
import io.ashlar.cli.client.Kubernetes;
import io.ashlar.cli.client.binding.Urls;
import io.ashlar.cli.support.ExitCodes;
import io.ashlar.cli.support.Failure;
import io.ashlar.model.VolumeParameter;
import java.util.List;
import java.util.Optional;

/** Runs the load as a Kubernetes Job on an ephemeral claim, in Ashlar's namespace. */
public final class JobRun implements BenchRun {

  private static final String ACCOUNT = "ashlar-bench";

  private final ObjectApi api;
  private final String namespace;
  private final BenchSpec spec;
  private boolean created;
  private boolean retains;
  private String volume = "";
  private BenchProgress last = BenchProgress.preparing("starting the load");

  public JobRun(ObjectApi api, String namespace, BenchSpec spec) {
    this.api = api;
    this.namespace = namespace;
    this.spec = spec;
  }

  @Override
  public void start() throws Failure, InterruptedException {
    try {
      JsonNode storageClass = storageClass();
      retains = storageClass.path("reclaimPolicy").asText().equals("Retain");
      if (!spec.node().isEmpty()
          && api.find("/api/v1/nodes/" + Urls.encode(spec.node())).isEmpty()) {
        throw new Failure(
            ExitCodes.NOT_FOUND,
            "there is no node '%s'".formatted(spec.node()),
            "See 'kubectl get nodes'.");
      }
      ObjectNode job = manifest(storageClass, daemonPod());
      fitToNamespace(job.withObject("/spec/template/spec"));
      created = true;
      api.create(jobs(), job);
    } catch (Pending unavailable) {
      throw BenchRun.failure(unavailable.getMessage());
    }
  }

  private void fitToNamespace(ObjectNode pod) throws Pending, InterruptedException {
    // A namespace other than Ashlar's has no such account.
    if (findIfAllowed("/serviceaccounts/" + ACCOUNT).isPresent()) {
      pod.put("serviceAccountName", ACCOUNT);
    }
    // Only where a quota demands it, because throttling would show in the latencies.
    if (findIfAllowed("/resourcequotas").map(it -> it.findValue("limits.cpu")).isPresent()) {
      pod.withObject("/containers/0/resources/limits").put("cpu", "2");
    }
  }

  /** Most clusters admit the Job as it is, so a user does not need these rights. */
  private Optional<JsonNode> findIfAllowed(String path) throws Pending, InterruptedException {
    try {
      return api.find(core(path));
    } catch (Failure forbidden) {
      return Optional.empty();
    }
  }

  private JsonNode storageClass() throws Failure, Pending, InterruptedException {
    List<JsonNode> classes =
        api.list("/apis/storage.k8s.io/v1/storageclasses").stream()
            .filter(it -> it.path("provisioner").asText().equals("csi.ashlar.io"))
            .toList();
    return classes.stream()
        .filter(it -> ObjectApi.name(it).equals(spec.storageClass()))
        .findFirst()
        .orElseThrow(() ->
            new Failure(
                ExitCodes.NOT_FOUND,
                "there is no Ashlar StorageClass '%s'".formatted(spec.storageClass()),
                "Choose one with --storage-class: "
                    + classes.stream().map(ObjectApi::name).toList()));
  }

  private JsonNode daemonPod() throws Failure, Pending, InterruptedException {
    return api.find(
            "/apis/apps/v1/namespaces/%s/daemonsets/ashlar-node".formatted(Urls.encode(namespace)))
        .orElseThrow(() ->
            new Failure(
                ExitCodes.NOT_FOUND,
                "there is no DaemonSet ashlar-node in namespace " + namespace,
                "Check --ashlar-namespace."))
        .at("/spec/template/spec");
  }

  private ObjectNode manifest(JsonNode storageClass, JsonNode daemon) {
    ObjectNode job = Kubernetes.template("bench-job");
    job.withObject("/metadata").put("name", spec.name());
    ObjectNode pod = job.withObject("/spec/template/spec");
    pod.set("imagePullSecrets", daemon.get("imagePullSecrets"));
    pod.set("nodeSelector", daemon.get("nodeSelector"));
    ContainerImages.set(pod.withObject("/containers/0"), daemon.at("/containers/0/image").asText())
        .withArray("/args")
        .add("--seconds=" + spec.each().toSeconds());
    if (!spec.node().isEmpty()) {
      pod.set("tolerations", daemon.get("tolerations"));
      // Not nodeName: WaitForFirstConsumer needs the scheduler.
      pod.withArray(
              "/affinity/nodeAffinity/requiredDuringSchedulingIgnoredDuringExecution/nodeSelectorTerms")
          .addObject()
          .withArray("/matchFields")
          .addObject()
          .put("key", "metadata.name")
          .put("operator", "In")
          .withArray("/values")
          .add(spec.node());
    }
    ObjectNode claim = pod.withObject("/volumes/0/ephemeral/volumeClaimTemplate");
    claim.withObject("/spec").put("storageClassName", spec.storageClass());
    claim.withObject("/spec/resources/requests").put("storage", Long.toString(spec.sizeBytes()));
    ObjectNode labels = claim.withObject("/metadata/labels");
    if (!storageClass
        .path("parameters")
        .path(VolumeParameter.LOCKED.key())
        .asText()
        .matches("all|.*keep-deleted.*")) {
      labels.put(VolumeParameter.KEEP_DELETED.key(), "0");
    }
    spec.parameters().forEach(labels::put);
    return job;
  }

  @Override
  public BenchProgress poll() throws Failure, InterruptedException {
    try {
      Optional<JsonNode> pod = pod();
      return pod.isPresent()
          ? progressOf(pod.get())
          : BenchProgress.preparing("waiting for the pod" + warning(spec.name()));
    } catch (Pending unavailable) {
      return BenchProgress.preparing(unavailable.getMessage());
    }
  }

  private BenchProgress progressOf(JsonNode pod) throws Failure, Pending, InterruptedException {
    String name = ObjectApi.name(pod);
    String phase = pod.at("/status/phase").asText();
    findVolume(pod);
    if (phase.equals("Pending")) {
      return BenchProgress.preparing(
          "waiting for pod " + name + warning(claimOf(pod)) + warning(name));
    }
    String line = api.lastLogLine(core("/pods/" + name), "load");
    if (phase.equals("Failed")) {
      throw BenchRun.failure(pod.at("/status/message").asText(line));
    }
    last = BenchProgress.parse(line).orElse(last);
    return last;
  }

  /** Also makes the volume go with its claim, if the class would retain it. */
  private void findVolume(JsonNode pod) throws Failure, Pending, InterruptedException {
    if (volume.isEmpty()) {
      volume =
          api.find(core("/persistentvolumeclaims/" + claimOf(pod)))
              .map(it -> it.at("/spec/volumeName").asText())
              .orElse("");
    }
    if (retains && !volume.isEmpty()) {
      ObjectNode patch = ObjectApi.object();
      patch.withObject("/spec").put("persistentVolumeReclaimPolicy", "Delete");
      var _ = api.write("PATCH", "/api/v1/persistentvolumes/" + volume, patch);
      retains = false;
    }
  }

  private Optional<JsonNode> pod() throws Failure, Pending, InterruptedException {
    return api.list(core("/pods?labelSelector=" + Urls.encode("job-name=" + spec.name()))).stream()
        .findFirst();
  }

  private static String claimOf(JsonNode pod) {
    return ObjectApi.name(pod) + "-scratch";
  }

  private String warning(String object) throws Failure, Pending, InterruptedException {
    List<JsonNode> events =
        api.list(
            core(
                "/events?fieldSelector="
                    + Urls.encode("type=Warning,involvedObject.name=" + object)));
    return events.isEmpty() ? "" : "; " + events.getLast().path("message").asText();
  }

  @Override
  public String volume() {
    return volume;
  }

  @Override
  public void remove() throws Failure, InterruptedException {
    try {
      if (created) {
        var _ =
            api.write(
                "DELETE",
                jobs() + "/" + spec.name(),
                ObjectApi.object().put("propagationPolicy", "Background"));
      }
    } catch (Pending unavailable) {
      throw BenchRun.failure(unavailable.getMessage());
    }
  }

  @Override
  public String manualRemoval() {
    return "It goes two minutes after the load ends, or with: kubectl -n %s delete job %s"
        .formatted(namespace, spec.name());
  }

  private String jobs() {
    return "/apis/batch/v1/namespaces/%s/jobs".formatted(Urls.encode(namespace));
  }

  private String core(String path) {
    return Kubernetes.inNamespace(namespace, path);
  }
}
