package io.ashlar.node;

import io.ashlar.http.HttpEndpoint;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * The HTTP endpoint. It opens when the daemon has started, because loading the server competes with
 * the recovery of volumes, or earlier if the start is slow. Thread-safe.
 */
final class Probes implements AutoCloseable {
  private static final Duration SLOW_START = Duration.ofSeconds(10);

  private final NodeConfig config;
  private final Telemetry telemetry;
  private Optional<HttpEndpoint> http = Optional.empty();
  private volatile boolean started;

  Probes(NodeConfig config, Telemetry telemetry) {
    this.config = config;
    this.telemetry = telemetry;
    // If this fails, started() fails too and reports it.
    var _ =
        CompletableFuture.runAsync(
            this::listen,
            CompletableFuture.delayedExecutor(SLOW_START.toSeconds(), TimeUnit.SECONDS));
  }

  private synchronized void listen() {
    if (http.isEmpty()) {
      http =
          Optional.of(
              new HttpEndpoint(
                  config.httpListen().address(),
                  telemetry::scrape,
                  () -> started,
                  telemetry.status::notReadyReason));
    }
  }

  void started() {
    listen();
    started = true;
  }

  @Override
  public synchronized void close() {
    http.ifPresent(HttpEndpoint::close);
  }
}
