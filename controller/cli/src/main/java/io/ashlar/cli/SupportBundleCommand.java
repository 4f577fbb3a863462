package io.ashlar.cli;

import static io.ashlar.model.Invariants.require;

import com.fasterxml.jackson.databind.JsonNode;
import io.ashlar.cli.Failures.Failure;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ashlar support-bundle}. */
@Command(
    name = "support-bundle",
    mixinStandardHelpOptions = true,
    description = {
      "Collects state and logs into a ZIP file.",
      "Reads no Secrets, keys or volume data. The file does contain names and addresses."
    })
final class SupportBundleCommand extends Verb {
  @Parameters(
      arity = "0..1",
      paramLabel = "FILE",
      description = "Default: ashlar-support-TIME.zip.")
  private Path file = Path.of("ashlar-support-" + Instant.now().getEpochSecond() + ".zip");

  @Option(
      names = "--log-lines",
      paramLabel = "N",
      description = "Lines from the end of each log. Default: ${DEFAULT-VALUE}.")
  private int logLines = 10_000;

  @Override
  void run(Api api) throws Failure, InterruptedException {
    require(logLines > 0, "--log-lines must be at least 1");
    try (BundleWriter bundle = new BundleWriter(file)) {
      bundle.text("version.txt", () -> Main.version() + "\n");
      addState(bundle, api);
      Optional<Kubernetes> kubernetes = api.connection().kubernetes();
      if (kubernetes.isPresent()) {
        addKubernetes(bundle, kubernetes.get());
      } else {
        bundle.text("logs/journal.log", this::journal);
      }
      if (bundle.errorCount() > 0) {
        notes().println("Some items could not be collected; see errors.txt in the bundle.");
      }
    } catch (IOException failed) {
      throw new Failure(
          Failures.NOT_DONE,
          "cannot write the bundle: " + failed,
          "Name a new file in a writable directory.");
    }
    out().println(file);
  }

  private static void addState(BundleWriter bundle, Api api)
      throws IOException, InterruptedException {
    if (bundle.json("nodes", () -> api.get("/nodes")).isMissingNode()) {
      return; // the other requests would time out too
    }
    for (String name : List.of("status", "cluster", "io", "events")) {
      bundle.json(name, () -> api.get("/" + name));
    }
    for (String name : List.of("volumes", "snapshots")) {
      bundle.json(name, () -> api.all("/" + name + "?limit=500", "name"));
    }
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
                        + Api.part("app.kubernetes.io/name=ashlar")));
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
