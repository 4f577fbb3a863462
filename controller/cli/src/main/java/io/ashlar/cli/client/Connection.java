package io.ashlar.cli.client;

import io.ashlar.cli.support.Failure;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.eclipse.jetty.client.ContentResponse;
import org.eclipse.jetty.client.Request;

/** An authenticated route to a controller. Thread-safe. */
public interface Connection extends AutoCloseable {
  static Connection unix(String address, Path socket) {
    return new DirectConnection(address, Optional.empty(), Http.unix(socket));
  }

  /** An empty file name means no token, or Java's trust store. */
  static Connection https(String address, String tokenFile, String authorityFile) throws Failure {
    return DirectConnection.https(address, tokenFile, authorityFile);
  }

  /**
   * @param namespace of the installation; empty to discover it
   */
  static Connection throughKubernetes(List<String> kubectlFlags, String namespace)
      throws Failure, InterruptedException {
    return KubernetesConnection.open(new Kubernetes(kubectlFlags, namespace));
  }

  /**
   * @param path from the controller's root, already encoded
   * @param content adds headers and a body
   */
  ContentResponse send(String method, String path, Consumer<Request> content)
      throws Failure, InterruptedException;

  /** The Kubernetes API, if the route goes through it. */
  default Optional<Kubernetes> kubernetes() {
    return Optional.empty();
  }

  @Override
  void close();
}
