package io.ashlar.controller.kubernetes;

import java.io.IOException;
import java.net.Authenticator;
import java.net.CookieHandler;
import java.net.ProxySelector;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandler;
import java.net.http.WebSocket;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces its connections once they have gone silent. The JDK's client sends no HTTP/2 ping, and a
 * timeout resets only the stream, so it would use a connection to a dead server until TCP gives up.
 * No request is repeated. Thread-safe.
 */
final class RenewingHttpClient extends HttpClient {
  private static final Logger log = LoggerFactory.getLogger(RenewingHttpClient.class);

  private record Connections(HttpClient client, AtomicLong responses) {}

  private final Supplier<HttpClient> clients;
  private final Duration silence;
  private final AtomicReference<Connections> current;

  /** Each WebSocket has its own connection, and a running hook must outlast a renewal. */
  private final HttpClient forWebSockets;

  /**
   * @param silence how long a request must have waited, and how long a watch may ignore pings
   */
  RenewingHttpClient(Supplier<HttpClient> clients, Duration silence) {
    this.clients = clients;
    this.silence = silence;
    this.current = new AtomicReference<>(new Connections(clients.get(), new AtomicLong()));
    this.forWebSockets = clients.get();
  }

  @Override
  public <T> CompletableFuture<HttpResponse<T>> sendAsync(
      HttpRequest request, BodyHandler<T> body, HttpResponse.PushPromiseHandler<T> pushes) {
    Connections used = current.get();
    long responsesBefore = used.responses.get();
    long startNanos = System.nanoTime();
    CompletableFuture<HttpResponse<T>> response = used.client.sendAsync(request, body, pushes);
    var _ =
        response.whenComplete((_, failure) -> {
          boolean waited = System.nanoTime() - startNanos >= silence.toNanos();
          if (failure == null) {
            used.responses.incrementAndGet();
          } else if (waited && used.responses.get() == responsesBefore) {
            renew(used); // a server that responds to other requests is only slow
          }
        });
    return response;
  }

  private synchronized void renew(Connections silent) {
    if (current.get() == silent) {
      log.warn("the API server does not respond, reconnecting");
      current.set(new Connections(clients.get(), new AtomicLong()));
      silent.client.shutdownNow();
    }
  }

  @Override
  public <T> CompletableFuture<HttpResponse<T>> sendAsync(
      HttpRequest request, BodyHandler<T> body) {
    return sendAsync(request, body, null);
  }

  @Override
  public <T> HttpResponse<T> send(HttpRequest request, BodyHandler<T> body)
      throws IOException, InterruptedException {
    try {
      return sendAsync(request, body).get();
    } catch (ExecutionException failed) {
      throw new IOException(failed.getCause());
    }
  }

  @Override
  public WebSocket.Builder newWebSocketBuilder() {
    return PingedWatch.builder(forWebSockets.newWebSocketBuilder(), silence);
  }

  @Override
  public void shutdownNow() {
    current.get().client.shutdownNow();
    forWebSockets.shutdownNow();
  }

  @Override
  public Optional<CookieHandler> cookieHandler() {
    return forWebSockets.cookieHandler();
  }

  @Override
  public Optional<Duration> connectTimeout() {
    return forWebSockets.connectTimeout();
  }

  @Override
  public Redirect followRedirects() {
    return forWebSockets.followRedirects();
  }

  @Override
  public Optional<ProxySelector> proxy() {
    return forWebSockets.proxy();
  }

  @Override
  public SSLContext sslContext() {
    return forWebSockets.sslContext();
  }

  @Override
  public SSLParameters sslParameters() {
    return forWebSockets.sslParameters();
  }

  @Override
  public Optional<Authenticator> authenticator() {
    return forWebSockets.authenticator();
  }

  @Override
  public Version version() {
    return forWebSockets.version();
  }

  @Override
  public Optional<Executor> executor() {
    return forWebSockets.executor();
  }
}
