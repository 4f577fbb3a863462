package io.ashlar.cli;

import io.ashlar.cli.Failures.Failure;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Consumer;
import org.eclipse.jetty.client.ContentResponse;
import org.eclipse.jetty.client.Request;

/** Reaches a controller on its Unix socket or HTTPS port. */
record DirectConnection(String address, Optional<String> token, Http http) implements Connection {
  @Override
  public ContentResponse send(String method, String path, Consumer<Request> content)
      throws Failure, InterruptedException {
    try {
      return http.send(method, path, content.andThen(this::authenticate));
    } catch (IOException failed) {
      throw new Failure(
          Failures.NO_CONTROLLER,
          "no controller answers on %s: %s".formatted(address, failed.getMessage()),
          "Run this on a controller's machine as root, or name a controller with --server. On"
              + " Kubernetes, use 'kubectl ashlar'.");
    }
  }

  private void authenticate(Request request) {
    token.ifPresent(it -> request.headers(headers -> headers.put("Authorization", "Bearer " + it)));
  }

  @Override
  public void close() {
    http.close();
  }
}
