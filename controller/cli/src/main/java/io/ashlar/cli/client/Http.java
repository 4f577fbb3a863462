package io.ashlar.cli.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.EOFException;
import java.io.IOException;
import java.net.URI;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Path;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.eclipse.jetty.client.CompletableResponseListener;
import org.eclipse.jetty.client.ContentResponse;
import org.eclipse.jetty.client.HttpClient;
import org.eclipse.jetty.client.Request;
import org.eclipse.jetty.client.StringRequestContent;
import org.eclipse.jetty.io.Transport;
import org.eclipse.jetty.util.component.LifeCycle;
import org.eclipse.jetty.util.ssl.SslContextFactory;

/** An HTTP client for one server, which follows no redirects. Thread-safe. */
final class Http implements AutoCloseable {
  private static final int RESPONSE_BYTES_MAX = 32 << 20;
  private static final long TIMEOUT_SECONDS = 30;

  /** Below the controller's idle limit, so that no request races with a closing connection. */
  private static final long IDLE_MILLIS = 2000;

  private final HttpClient client;
  private final String base;
  private final Transport transport;

  private Http(HttpClient client, String base, Transport transport) {
    this.client = client;
    this.base = base;
    this.transport = transport;
    // The idle timeout also runs while a connection is set up. On a busy machine the first one
    // takes seconds, and its request would be lost.
    client.setIdleTimeout(TimeUnit.SECONDS.toMillis(TIMEOUT_SECONDS));
    LifeCycle.start(client);
    client.getProtocolHandlers().clear();
  }

  static Http unix(Path socket) {
    HttpClient client = new HttpClient();
    client.setSslContextFactory(
        new SslContextFactory.Client() {
          @Override
          protected void doStart() {
            // No request uses TLS, and loading the trust store would slow every command's start.
          }
        });
    return new Http(client, "http://localhost", new Transport.TCPUnix(socket));
  }

  static Http https(String base, SslContextFactory.Client tls) {
    HttpClient client = new HttpClient();
    client.setSslContextFactory(tls);
    return new Http(client, base, Transport.TCP_IP);
  }

  /**
   * @param body null for none
   */
  static Consumer<Request> json(JsonNode body) {
    return request ->
        request.body(
            body == null ? null : new StringRequestContent("application/json", body.toString()));
  }

  ContentResponse send(String method, String path, Consumer<Request> content)
      throws IOException, InterruptedException {
    Request request =
        client
            .newRequest(URI.create(base + path))
            .transport(transport)
            .method(method)
            .timeout(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    content.accept(request);
    if (client.getIdleTimeout() != IDLE_MILLIS) {
      request
          .headers(it -> it.put("Connection", "close"))
          .onResponseBegin(_ -> client.setIdleTimeout(IDLE_MILLIS));
    }
    request.idleTimeout(request.getTimeout(), TimeUnit.MILLISECONDS);
    try {
      return new CompletableResponseListener(request, RESPONSE_BYTES_MAX).send().get();
    } catch (ExecutionException failed) {
      throw new IOException(describe(failed.getCause()), failed);
    }
  }

  /** Jetty's message for a closed connection is a dump of its objects. */
  private static String describe(Throwable failure) {
    if (failure instanceof EOFException || failure instanceof ClosedChannelException) {
      return "the connection was closed before the reply";
    }
    return failure.getMessage();
  }

  @Override
  public void close() {
    LifeCycle.stop(client);
  }
}
