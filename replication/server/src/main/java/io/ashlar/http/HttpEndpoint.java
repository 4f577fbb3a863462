package io.ashlar.http;

import io.javalin.config.JavalinConfig;
import io.javalin.http.Context;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Serves {@code /healthz}, 200 when ready or with {@code ?starting=ok} and else 503, and {@code
 * /metrics} for Prometheus.
 */
public final class HttpEndpoint implements AutoCloseable {
  private static final String PROMETHEUS = "text/plain; version=0.0.4; charset=utf-8";

  private final GuardedHttp server;

  /** Also serves {@code /readyz}: 503 with the reason while there is one, else 200. */
  public HttpEndpoint(
      InetSocketAddress address,
      Supplier<String> scrape,
      BooleanSupplier ready,
      Supplier<Optional<String>> notReadyReason) {
    server =
        GuardedHttp.on(
            address,
            config -> {
              configure(config, scrape, ready);
              config.routes.get("/readyz", exchange -> readiness(exchange, notReadyReason.get()));
            });
  }

  private static void readiness(Context exchange, Optional<String> reason) {
    exchange
        .status(reason.isEmpty() ? 200 : HttpGuard.NOT_READY)
        .result(reason.orElse("ok") + "\n");
  }

  private static void configure(
      JavalinConfig config, Supplier<String> scrape, BooleanSupplier ready) {
    config.routes.get(
        "/healthz",
        exchange ->
            exchange
                .status(
                    ready.getAsBoolean() || "ok".equals(exchange.queryParam("starting"))
                        ? 200
                        : HttpGuard.NOT_READY)
                .result(ready.getAsBoolean() ? "ok\n" : "starting\n"));
    config.routes.get(
        "/metrics", exchange -> exchange.contentType(PROMETHEUS).result(scrape.get()));
  }

  public int port() {
    return server.port();
  }

  @Override
  public void close() {
    server.close();
  }
}
