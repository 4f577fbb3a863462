package io.ashlar.cli.client;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.ashlar.cli.client.binding.Call;
import io.ashlar.cli.client.generated.Operations;
import io.ashlar.cli.client.generated.Problem;
import io.ashlar.cli.client.generated.ProblemCode;
import io.ashlar.cli.support.Failure;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import org.eclipse.jetty.client.BytesRequestContent;
import org.eclipse.jetty.client.ContentResponse;

/**
 * Serves the web UI on loopback with the CLI's credentials. Other local users and web pages can
 * reach the port, so API requests need a random token.
 */
public final class UiProxy implements AutoCloseable {
  private static final int BODY_BYTES_MAX = 64 << 10;

  /** Any other name is DNS rebinding. The port may differ behind an SSH tunnel. */
  private static final Pattern HOST = Pattern.compile("(127\\.0\\.0\\.1|localhost)(:\\d+)?");

  private static final Pattern FILE = Pattern.compile("/([-\\w]+\\.\\w+)?");
  private static final List<String> RESPONSE_HEADERS =
      List.of(
          "Content-Type",
          "Content-Security-Policy",
          "X-Content-Type-Options",
          "Referrer-Policy",
          "Cache-Control",
          "ETag");

  private final String token = Tokens.random();
  private final Connection connection;
  private final HttpServer server;

  public UiProxy(Connection connection, int port) throws IOException {
    this.connection = connection;
    server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), port), 0);
    server.setExecutor(Thread::startVirtualThread);
    server.createContext("/", this::handle);
    server.start();
  }

  /** Browsers send a fragment to no server. */
  public String url() {
    return "http://127.0.0.1:" + server.getAddress().getPort() + "/#token=" + token;
  }

  private void handle(HttpExchange exchange) throws IOException {
    try (exchange) {
      String path = exchange.getRequestURI().getPath();
      if (!isSameOrigin(exchange)) {
        reject(exchange, 403, "cross-site requests are not allowed");
      } else if (exchange.getRequestMethod().equals("GET") && FILE.matcher(path).matches()) {
        forward(exchange);
      } else if (!Tokens.sha256(header(exchange, "Authorization"))
          .equals(Tokens.sha256("Bearer " + token))) {
        exchange.getResponseHeaders().set("WWW-Authenticate", "Bearer");
        reject(exchange, 401, "the token is missing or invalid");
      } else if (isApi(path)) {
        forward(exchange);
      } else {
        reject(exchange, 404, "no such path");
      }
    } catch (InterruptedException stopping) {
      Thread.currentThread().interrupt();
    }
  }

  /** A dot segment could reach the rest of the Kubernetes API. The session is the CLI's own. */
  private static boolean isApi(String path) {
    return path.startsWith(Operations.ROOT + "/")
        && !(path + "/").contains("/../")
        && !path.contains("%")
        && !path.equals(Operations.ROOT + Operations.signOut().target());
  }

  private static boolean isSameOrigin(HttpExchange exchange) {
    String host = header(exchange, "Host");
    String origin = header(exchange, "Origin");
    return HOST.matcher(host).matches() && (origin.isEmpty() || origin.equals("http://" + host));
  }

  private void forward(HttpExchange exchange) throws IOException, InterruptedException {
    byte[] body =
        exchange
            .getRequestBody()
            .readNBytes(BODY_BYTES_MAX + 1); // the controller rejects the excess
    URI uri = exchange.getRequestURI();
    String path = uri.getRawPath() + (uri.getRawQuery() == null ? "" : "?" + uri.getRawQuery());
    try {
      ContentResponse response =
          connection.send(
              exchange.getRequestMethod(),
              path,
              request ->
                  request
                      .headers(headers ->
                          headers.put(
                              "If-Match", exchange.getRequestHeaders().getFirst("If-Match")))
                      .body(
                          body.length == 0
                              ? null
                              : new BytesRequestContent("application/json", body)));
      for (String name : RESPONSE_HEADERS) {
        response
            .getHeaders()
            .getValuesList(name)
            .forEach(value -> exchange.getResponseHeaders().add(name, value));
      }
      respond(exchange, response.getStatus(), response.getContent());
    } catch (Failure failed) {
      problem(exchange, 503, failed.getMessage(), failed.remedy());
    }
  }

  private static void reject(HttpExchange exchange, int status, String detail) throws IOException {
    problem(exchange, status, detail, "Open the address that 'ashlar ui' printed.");
  }

  private static void problem(HttpExchange exchange, int status, String detail, String remedy)
      throws IOException {
    Problem problem =
        Problem.builder()
            .status((long) status)
            .code(ProblemCode.HTTP)
            .title("the request failed")
            .detail(detail)
            .remedy(remedy)
            .build();
    exchange.getResponseHeaders().set("Content-Type", "application/problem+json");
    respond(exchange, status, Call.Body.of(problem).bytes());
  }

  private static void respond(HttpExchange exchange, int status, byte[] body) throws IOException {
    exchange.sendResponseHeaders(status, body.length == 0 ? -1 : body.length);
    if (body.length > 0) {
      exchange.getResponseBody().write(body);
    }
  }

  private static String header(HttpExchange exchange, String name) {
    return Objects.requireNonNullElse(exchange.getRequestHeaders().getFirst(name), "");
  }

  @Override
  public void close() {
    server.stop(0);
  }
}
