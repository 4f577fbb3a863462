package io.ashlar.controller.metadata.kubernetes;

import static io.ashlar.testing.Eventually.await;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.fabric8.kubernetes.client.KubernetesClient;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A real API server with the chart's accounts, roles and policies. No workload or Service is
 * installed.
 */
public final class InstalledChart implements AutoCloseable {
  public static final String ADMIN_TOKEN = ApiServer.TOKEN;

  private static final String KINDS =
      "Namespace|ServiceAccount|StorageClass|(Cluster)?Role(Binding)?|ValidatingAdmissionPolicy(Binding)?|.*WebhookConfiguration";

  public final KubernetesClient admin;

  /** With the account of the controllers and their sidecars. */
  public final KubernetesClient controller;

  private final ApiServer server;

  public InstalledChart(Path folder, String... serverOptions) throws Exception {
    server = new ApiServer(folder, serverOptions);
    admin = server.client();
    try {
      admin
          .resourceList(Files.readString(Path.of("../../deploy/manifests/ashlar.yaml")))
          .items()
          .stream()
          .filter(it -> it.getKind().matches(KINDS))
          .forEach(it -> admin.resource(it).create());
      controller = server.client(token("ashlar", "ashlar-controller"));
      awaitPolicies();
    } catch (Exception | AssertionError failed) {
      server.close();
      throw failed;
    }
  }

  /** The API server loads policies in the background, so one more shows when it has them all. */
  private void awaitPolicies() throws InterruptedException {
    create(
        "default",
        """
        apiVersion: admissionregistration.k8s.io/v1
        kind: ValidatingAdmissionPolicy
        metadata: {name: last}
        spec:
          matchConstraints: {resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [limitranges]}]}
          validations: [{expression: "false", message: loaded}]
        ---
        apiVersion: admissionregistration.k8s.io/v1
        kind: ValidatingAdmissionPolicyBinding
        metadata: {name: last}
        spec: {policyName: last, validationActions: [Deny]}
        """);
    await(() ->
        String.valueOf(
                catchThrowable(() ->
                    admin
                        .resource(
                            "apiVersion: v1\n"
                                + "kind: LimitRange\n"
                                + "metadata: {name: probe, namespace: default}")
                        .dryRun()
                        .create()))
            .contains("loaded"));
  }

  public void create(String namespace, String yaml) {
    admin
        .resourceList(yaml)
        .items()
        .forEach(it -> admin.resource(it).inNamespace(namespace).create());
  }

  /** Closed with the server. */
  public KubernetesClient clientOf(String namespace, String account) {
    return server.client(token(namespace, account));
  }

  public String token(String namespace, String account) {
    return admin
        .serviceAccounts()
        .inNamespace(namespace)
        .withName(account)
        .tokenRequest()
        .getStatus()
        .getToken();
  }

  @Override
  public void close() {
    server.close();
  }
}
