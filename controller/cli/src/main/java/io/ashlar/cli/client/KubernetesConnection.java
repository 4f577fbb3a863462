package io.ashlar.cli.client;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ashlar.cli.client.binding.Call;
import io.ashlar.cli.client.generated.Operations;
import io.ashlar.cli.support.ExitCodes;
import io.ashlar.cli.support.Failure;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.eclipse.jetty.client.ContentResponse;
import org.eclipse.jetty.client.Request;

/**
 * Reaches the controllers through the API server's service proxy. That proxy does not forward the
 * user's identity, so requests carry a session token (docs/reference/api.md, "Sessions").
 */
final class KubernetesConnection implements Connection {
  private static final String SESSIONS = "/apis/certificates.k8s.io/v1/certificatesigningrequests";
  private static final String PREFIX = "ashlar-session-";

  /** Half of a session's lifetime. */
  private static final Duration RENEWAL = Duration.ofMinutes(5);

  /** The Service lists a controller on a lost node for a while, so reads try others. */
  private static final int READ_ATTEMPTS = 5;

  private static final long ATTEMPT_SECONDS = 10;

  private final Kubernetes kubernetes;

  /** Oldest first. The previous token stays valid for the requests in flight. */
  private final Deque<String> tokens = new ArrayDeque<>();

  /** Wall-clock time, which also advances while a laptop sleeps. */
  private Instant renewAt = Instant.MIN;

  private boolean closed;

  private KubernetesConnection(Kubernetes kubernetes) {
    this.kubernetes = kubernetes;
  }

  static Connection open(Kubernetes kubernetes) throws Failure, InterruptedException {
    Connection connection = new KubernetesConnection(kubernetes);
    Runtime.getRuntime().addShutdownHook(new Thread(connection::close));
    kubernetes.connect();
    return connection;
  }

  @Override
  public Optional<Kubernetes> kubernetes() {
    return Optional.of(kubernetes);
  }

  @Override
  public ContentResponse send(String method, String path, Consumer<Request> content)
      throws Failure, InterruptedException {
    String token = token();
    for (int attempt = 1; ; attempt++) {
      try {
        return send(token, method, path, content);
      } catch (Failure failed) {
        if (failed.exitCode() == ExitCodes.FAILED) {
          throw failed;
        }
        if (!method.equals("GET") || attempt == READ_ATTEMPTS) {
          throw unreachable(failed);
        }
      }
    }
  }

  private ContentResponse send(String token, String method, String path, Consumer<Request> content)
      throws Failure, InterruptedException {
    ContentResponse response =
        kubernetes.send(
            method,
            proxied(path),
            request ->
                content.accept(
                    request
                        .timeout(ATTEMPT_SECONDS, TimeUnit.SECONDS)
                        .headers(headers -> headers.put("X-Ashlar-Token", token))));
    if (response.getStatus() >= 400
        && !"application/problem+json".equals(response.getMediaType())) {
      throw Kubernetes.failure(response);
    }
    return response;
  }

  /** The proxy decodes slashes in a path, so NAMESPACE/CLAIM travels as NAMESPACE:CLAIM. */
  private String proxied(String path) {
    int query = path.contains("?") ? path.indexOf('?') : path.length();
    return Kubernetes.inNamespace(kubernetes.namespace(), "/services/https:ashlar-api:api/proxy")
        + path.substring(0, query).replace("%2F", ":")
        + path.substring(query);
  }

  private Failure unreachable(Failure cause) {
    return new Failure(
        ExitCodes.NO_CONTROLLER,
        "no controller responds in namespace %s: %s"
            .formatted(kubernetes.namespace(), cause.getMessage()),
        "Check that the controllers run, and that the API server may reach their port 7436. Without that: kubectl exec -n %s deploy/ashlar-controller -c controller -- ashlar ..."
            .formatted(kubernetes.namespace()));
  }

  private synchronized String token() throws Failure, InterruptedException {
    if (closed) {
      throw new Failure(ExitCodes.FAILED, "interrupted", "A started operation continues.");
    }
    if (Instant.now().isAfter(renewAt)) {
      String token = PREFIX + Tokens.random();
      ObjectNode session = Kubernetes.template("session");
      session.withObject("/metadata").put("name", PREFIX + Tokens.sha256(token));
      var _ = kubernetes.request("POST", SESSIONS, session);
      tokens.addLast(token);
      renewAt = Instant.now().plus(RENEWAL);
      if (tokens.size() > 2) {
        signOut(tokens.removeFirst());
      }
    }
    return tokens.getLast();
  }

  private void signOut(String token) {
    try {
      Call<?> signOut = Operations.signOut();
      var _ =
          send(
              token,
              signOut.method(),
              Operations.ROOT + signOut.target(),
              request -> request.timeout(3, TimeUnit.SECONDS));
    } catch (Failure unreachable) {
      // The session expires, and Kubernetes deletes the object after a day.
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public synchronized void close() {
    if (!closed) {
      closed = true;
      tokens.forEach(this::signOut);
      kubernetes.close();
    }
  }
}
