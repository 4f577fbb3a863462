package io.ashlar.sanity.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import io.ashlar.sanity.cluster.Commands;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;

/** Base of the scenarios with a third-party program. The tests of one share its installation. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
abstract class EcosystemScenario extends KubernetesScenario {
  private static final long BUILD_SECONDS = 3600;

  /** Of the application. */
  final String namespace;

  @AutoClose("stop")
  ClusterMinio minio;

  EcosystemScenario(String namespace) {
    this.namespace = namespace;
  }

  /** Gives the nodes the program's image, and returns the directory of its build. */
  final Path load(String program) throws Exception {
    String script = kube.top().resolve("sanity-tests/kubernetes/ecosystem/build").toString();
    Path built =
        Path.of(Commands.run(BUILD_SECONDS, List.of(script, program)).lines().toList().getLast());
    kube.machine("load", "all", built.resolve("image.tar").toString());
    return built;
  }

  final void createNamespace(String name) throws Exception {
    kube.apply("apiVersion: v1\nkind: Namespace\nmetadata: {name: %s}".formatted(name));
  }

  /** kubectl in the application's namespace. */
  final String app(String... arguments) throws Exception {
    return kubectlIn(namespace, arguments);
  }

  final String field(String object, String path) throws Exception {
    return fieldIn(namespace, object, path);
  }

  final String fieldIn(String where, String object, String path) throws Exception {
    return kubectlIn(where, "get", object, "--ignore-not-found", "-o", "jsonpath={" + path + "}");
  }

  /** Like {@link #await}, but polls less often, which leaves the CPU to the programs. */
  final void eventually(String what, Callable<Boolean> condition) throws Exception {
    double seconds =
        await(
            what,
            () -> {
              Thread.sleep(1500);
              return condition.call();
            });
    System.out.printf("  %s: %.0f s%n", what, seconds);
  }

  /** The items that a list command of the CLI prints. */
  final List<JsonNode> listed(String noun) throws Exception {
    return ashlarJson(noun, "list").path("items").valueStream().toList();
  }

  /** The Deployment {@code app}, which mounts each claim at a directory of its name. */
  final String deployment(String... claims) {
    return """
    apiVersion: apps/v1
    kind: Deployment
    metadata: {name: app, namespace: %s}
    spec:
      replicas: 1
      strategy: {type: Recreate}
      selector: {matchLabels: {app: app}}
      template:
        metadata: {labels: {app: app}}
        spec:
          terminationGracePeriodSeconds: 1
          containers: [{name: app, image: "busybox:stable", command: [sleep, "86400"], volumeMounts: %s}]
          volumes: %s
    """
        .formatted(
            namespace,
            Stream.of(claims).map(it -> "{name: %1$s, mountPath: /%1$s}".formatted(it)).toList(),
            Stream.of(claims)
                .map(it -> "{name: %1$s, persistentVolumeClaim: {claimName: %1$s}}".formatted(it))
                .toList());
  }

  /** In the pod of {@link #deployment}. */
  final String shell(String script) throws Exception {
    return app("exec", "deployment/app", "--", "sh", "-ec", script);
  }

  final void awaitApp() throws Exception {
    eventually("the application runs", () -> shell("echo up").equals("up"));
  }
}
