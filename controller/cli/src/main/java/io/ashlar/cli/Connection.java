package io.ashlar.cli;

import io.ashlar.cli.Failures.Failure;
import java.util.Optional;
import java.util.function.Consumer;
import org.eclipse.jetty.client.ContentResponse;
import org.eclipse.jetty.client.Request;

/** An authenticated route to a controller. Thread-safe. */
interface Connection extends AutoCloseable {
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
