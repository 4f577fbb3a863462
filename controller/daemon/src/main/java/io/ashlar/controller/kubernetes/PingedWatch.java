package io.ashlar.controller.kubernetes;

import java.io.IOException;
import java.net.URI;
import java.net.http.WebSocket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Pings the WebSocket of a watch, and fails it if the server stays silent. fabric8 then resumes the
 * watch from its last resource version, without listing again. Thread-safe.
 */
final class PingedWatch implements WebSocket.Listener {
  /** Counted instead of timed, so that a pause of this process ends no watch. */
  private static final int UNANSWERED_MAX = 2;

  private final WebSocket.Listener watch;
  private final Duration interval;
  private final AtomicInteger unanswered = new AtomicInteger();

  private PingedWatch(WebSocket.Listener watch, Duration silence) {
    this.watch = watch;
    this.interval = silence.dividedBy(UNANSWERED_MAX);
  }

  /** Other WebSockets, such as those of hooks, have their own deadlines. */
  static WebSocket.Builder builder(WebSocket.Builder plain, Duration silence) {
    return new WebSocket.Builder() {
      @Override
      public WebSocket.Builder header(String name, String value) {
        var _ = plain.header(name, value);
        return this;
      }

      @Override
      public WebSocket.Builder connectTimeout(Duration timeout) {
        var _ = plain.connectTimeout(timeout);
        return this;
      }

      @Override
      public WebSocket.Builder subprotocols(String first, String... others) {
        var _ = plain.subprotocols(first, others);
        return this;
      }

      @Override
      public CompletableFuture<WebSocket> buildAsync(URI uri, WebSocket.Listener listener) {
        boolean isWatch = ("&" + uri.getRawQuery() + "&").contains("&watch=true&");
        return plain.buildAsync(uri, isWatch ? new PingedWatch(listener, silence) : listener);
      }
    };
  }

  @Override
  public void onOpen(WebSocket socket) {
    watch.onOpen(socket);
    pingLater(socket);
  }

  private void pingLater(WebSocket socket) {
    CompletableFuture.delayedExecutor(interval.toMillis(), TimeUnit.MILLISECONDS)
        .execute(() -> ping(socket));
  }

  private void ping(WebSocket socket) {
    if (socket.isInputClosed() || socket.isOutputClosed()) {
      return;
    }
    if (unanswered.getAndIncrement() >= UNANSWERED_MAX) {
      socket.abort();
      watch.onError(socket, new IOException("the API server does not respond to pings"));
      return;
    }
    var _ = socket.sendPing(ByteBuffer.allocate(0));
    pingLater(socket);
  }

  @Override
  public CompletionStage<?> onPong(WebSocket socket, ByteBuffer message) {
    unanswered.set(0);
    return watch.onPong(socket, message);
  }

  @Override
  public CompletionStage<?> onText(WebSocket socket, CharSequence data, boolean last) {
    unanswered.set(0);
    return watch.onText(socket, data, last);
  }

  @Override
  public CompletionStage<?> onBinary(WebSocket socket, ByteBuffer data, boolean last) {
    unanswered.set(0);
    return watch.onBinary(socket, data, last);
  }

  @Override
  public CompletionStage<?> onClose(WebSocket socket, int status, String reason) {
    return watch.onClose(socket, status, reason);
  }

  @Override
  public void onError(WebSocket socket, Throwable error) {
    watch.onError(socket, error);
  }
}
