package io.ashlar.cli.bundle;

import com.fasterxml.jackson.databind.JsonNode;
import io.ashlar.cli.client.Api;
import io.ashlar.cli.client.Kubernetes;
import io.ashlar.cli.client.binding.Document;
import io.ashlar.cli.client.binding.Urls;
import io.ashlar.cli.client.generated.Operations;
import io.ashlar.cli.client.generated.Snapshot;
import io.ashlar.cli.client.generated.Volume;
import io.ashlar.cli.support.Program;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import java.util.Optional;

/**
 * Collects the cluster's state and logs into a ZIP file.
 *
 * @param logLines how many lines to take from the end of each log
 */
public record SupportBundle(Api api, int logLines) {
  /** Returns whether every item could be collected. */
  public boolean writeTo(Path file) throws IOException, InterruptedException {
    Files.createFile(
        file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    return writeTo(new BufferedOutputStream(Files.newOutputStream(file)));
  }

  /** Closes the stream. */
  public boolean writeTo(OutputStream out) throws IOException, InterruptedException {
    try (BundleWriter bundle = new BundleWriter(out)) {
      bundle.text("version.txt", () -> Program.version() + "\n");
      addState(bundle);
      Optional<Kubernetes> kubernetes = api.kubernetes();
      if (kubernetes.isPresent()) {
        addKubernetes(bundle, kubernetes.get());
      } else {
        bundle.text("logs/journal.log", this::journal);
      }
      return bundle.errorCount() == 0;
    }
  }

  private void addState(BundleWriter bundle) throws IOException, InterruptedException {
    if (bundle.json("nodes", () -> api.call(Operations.listNodes()).json()).isMissingNode()) {
      return; // the other requests would time out too
    }
    bundle.json("status", () -> api.call(Operations.getStatus()).json());
    bundle.json("cluster", () -> api.call(Operations.getCluster()).json());
    bundle.json("io", () -> api.call(Operations.listIo()).json());
    bundle.json("events", () -> api.call(Operations.listEvents()).json());
    bundle.json(
        "volumes", () -> Document.listOf(api.all(Operations.listVolumes(), Volume::name)).json());
    bundle.json(
        "snapshots",
        () -> Document.listOf(api.all(Operations.listSnapshots(), Snapshot::name)).json());
  }

  private void addKubernetes(BundleWriter bundle, Kubernetes kubernetes)
      throws IOException, InterruptedException {
    String namespace = Kubernetes.inNamespace(kubernetes.namespace(), "");
    Map<String, String> objects =
        Map.of(
            "version",
            "/version",
            "nodes",
            "/api/v1/nodes",
            "events",
            namespace + "/events",
            "volume-events",
            "/api/v1/events?fieldSelector=source%3Dashlar-controller",
            "storageclasses",
            "/apis/storage.k8s.io/v1/storageclasses",
            "volumeattachments",
            "/apis/storage.k8s.io/v1/volumeattachments");
    for (Map.Entry<String, String> object : objects.entrySet()) {
      bundle.json("kubernetes/" + object.getKey(), () -> kubernetes.get(object.getValue()));
    }
    JsonNode pods =
        bundle.json(
            "kubernetes/pods",
            () ->
                kubernetes.get(
                    namespace
                        + "/pods?labelSelector="
                        + Urls.encode("app.kubernetes.io/name=ashlar")));
    for (JsonNode pod : pods.path("items")) {
      addLogs(bundle, kubernetes, pod);
    }
  }

  private void addLogs(BundleWriter bundle, Kubernetes kubernetes, JsonNode pod)
      throws IOException, InterruptedException {
    String podName = pod.at("/metadata/name").asText();
    for (JsonNode container : pod.at("/status/containerStatuses")) {
      String name = container.path("name").asText();
      String log =
          Kubernetes.inNamespace(
              kubernetes.namespace(),
              "/pods/%s/log?timestamps=true&container=%s&tailLines=%s"
                  .formatted(podName, name, logLines));
      bundle.text("logs/%s/%s.log".formatted(podName, name), () -> kubernetes.text(log));
      if (container.path("restartCount").asInt() > 0) {
        bundle.text(
            "logs/%s/%s.previous.log".formatted(podName, name),
            () -> kubernetes.text(log + "&previous=true"));
      }
    }
  }

  private String journal() throws IOException {
    Process journal =
        new ProcessBuilder(
                "journalctl",
                "--no-pager",
                "--output=short-iso",
                "--unit=ashlar-*",
                "--lines=" + logLines)
            .redirectErrorStream(true)
            .start();
    return new String(journal.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
  }
}
