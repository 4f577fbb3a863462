package io.ashlar.cli.kit;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.ashlar.cli.client.Connection;
import io.ashlar.cli.support.ExitCodes;
import io.ashlar.cli.support.Failure;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.eclipse.jetty.client.ContentResponse;

/**
 * Reads Secrets in a controller's pod, where the plugin script runs the CLI without a kubeconfig.
 * It uses the pod's service account, which a user who may exec into the pod already has.
 *
 * @param server the URL of the Kubernetes API
 * @param account the directory with the service account's token and CA certificate
 */
record PodSecrets(String server, Path account, String namespace) {
  private static final Path ACCOUNT = Path.of("/var/run/secrets/kubernetes.io/serviceaccount");

  /** Empty outside a pod of the chart. */
  static Optional<PodSecrets> of(Map<String, String> environment) {
    String host = environment.get("KUBERNETES_SERVICE_HOST");
    String namespace = environment.get("POD_NAMESPACE");
    if (host == null || namespace == null) {
      return Optional.empty();
    }
    String server =
        "https://%s:%s"
            .formatted(
                host.contains(":") ? "[" + host + "]" : host,
                environment.getOrDefault("KUBERNETES_SERVICE_PORT", "443"));
    return Optional.of(new PodSecrets(server, ACCOUNT, namespace));
  }

  Map<String, String> read(String name) throws Failure, InterruptedException {
    try (Connection api =
        Connection.https(
            server, account.resolve("token").toString(), account.resolve("ca.crt").toString())) {
      ContentResponse response = api.send("GET", KitSecrets.path(namespace, name), _ -> {});
      return entries(name, response.getStatus(), response.getContent());
    }
  }

  static Map<String, String> entries(String name, int status, byte[] body) throws Failure {
    if (status == 404) {
      throw KitSecrets.missing(name);
    }
    if (status == 403) {
      throw new Failure(
          ExitCodes.FAILED,
          "the controller, in whose pod this command runs, may not read Secret " + name,
          "Use the plugin of the release tarball, which reads Secrets with your kubeconfig.");
    }
    String retry = "Try again, and check that 'kubectl version' works.";
    if (status != 200) {
      throw new Failure(
          ExitCodes.FAILED,
          "Kubernetes returned status %d for Secret %s".formatted(status, name),
          retry);
    }
    try {
      return KitSecrets.entries(new ObjectMapper().readTree(body));
    } catch (IOException malformed) { // its message would quote keys
      throw new Failure(ExitCodes.FAILED, "Kubernetes returned no JSON for Secret " + name, retry);
    }
  }
}
