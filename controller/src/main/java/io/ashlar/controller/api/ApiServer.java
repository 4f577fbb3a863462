package io.ashlar.controller.api;

import io.ashlar.controller.api.Resource.Route;
import io.ashlar.controller.csi.VolumeWork;
import io.ashlar.controller.nodes.Trust;
import io.ashlar.http.GuardedHttp;
import io.javalin.config.JavalinConfig;
import io.javalin.http.Context;
import io.javalin.http.HttpResponseException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Serves the API: on a Unix socket to whoever may open that, and, if it is wanted, on a port with
 * TLS to whoever has the token.
 */
public final class ApiServer implements AutoCloseable {
  static final String ROOT = "/api/v1";

  private static final String PROBLEM_TYPE = "application/problem+json";
  private static final String FAILURE = "failure";
  private static final long BODY_BYTES_MAX = 64 << 10;

  /**
   * @param tlsFolder with {@code tls.crt} and {@code tls.key}, as a mounted Secret has them
   * @param tokenFile with what clients have to know
   */
  public record Remote(InetSocketAddress listen, Path tlsFolder, Path tokenFile) {}

  private final List<Resource> resources;
  private final OpenApi document;
  private final GuardedHttp local;
  private final Optional<GuardedHttp> remote;

  /**
   * Binds and serves.
   *
   * @param trust of the daemons; none where they talk in plain text
   * @throws IOException if a socket or port cannot be bound, or a file not be read
   */
  public ApiServer(VolumeWork work, Optional<Trust> trust, Path socket, Optional<Remote> remote)
      throws IOException {
    this(resources(work, trust), socket, remote);
  }

  /** The same, with {@code /cluster}. */
  public ApiServer(
      VolumeWork work,
      Optional<Trust> trust,
      Supplier<ClusterStatus> status,
      Path socket,
      Optional<Remote> remote)
      throws IOException {
    this(resources(work, trust, status), socket, remote);
  }

  private ApiServer(List<Resource> resources, Path socket, Optional<Remote> remote)
      throws IOException {
    this.resources = resources;
    this.document = new OpenApi(resources);
    this.local = GuardedHttp.on(socket, this::configure);
    try {
      this.remote = remote.isPresent() ? Optional.of(open(remote.get())) : Optional.empty();
    } catch (IOException | RuntimeException failed) {
      local.close();
      throw failed;
    }
  }

  static List<Resource> resources(
      VolumeWork work, Optional<Trust> trust, Supplier<ClusterStatus> status) {
    return Stream.concat(resources(work, trust).stream(), Stream.of(new ClusterResource(status)))
        .toList();
  }

  private static List<Resource> resources(VolumeWork work, Optional<Trust> trust) {
    return List.of(
        new VolumesResource(work),
        new SnapshotsResource(work),
        new NodesResource(work.cluster(), trust));
  }

  private GuardedHttp open(Remote remote) throws IOException {
    AccessToken token = new AccessToken(remote.tokenFile);
    return GuardedHttp.on(
        remote.listen,
        ServerIdentity.read(remote.tlsFolder),
        config -> {
          config.routes.before(token::require);
          configure(config);
        });
  }

  private void configure(JavalinConfig config) {
    config.http.maxRequestSize = BODY_BYTES_MAX;
    config.http.prefer405over404 = true;
    // The server answers its own refusals in its own way unless they are named.
    config.routes.exception(HttpResponseException.class, ApiServer::refuse);
    config.routes.exception(Exception.class, ApiServer::refuse);
    for (Resource resource : resources) {
      resource.routes().forEach(route -> add(config, route));
    }
    config.routes.get(
        ROOT + "/openapi.json",
        exchange -> Json.answer(exchange, 200, Json.TYPE, document.whole()));
  }

  private static void add(JavalinConfig config, Route route) {
    config.routes.addHttpHandler(
        route.method(),
        ROOT + route.path(),
        exchange -> {
          exchange.attribute(FAILURE, route.failure());
          route.handler().handle(exchange);
        });
  }

  private static void refuse(Exception cause, Context exchange) {
    String failure = exchange.attribute(FAILURE);
    Problem problem =
        Problems.of(failure == null ? "the request was not understood" : failure, cause);
    Json.answer(exchange, problem.status(), PROBLEM_TYPE, problem);
  }

  /** Of the one with TLS; 0 without it. */
  public int port() {
    return remote.map(GuardedHttp::port).orElse(0);
  }

  @Override
  public void close() {
    remote.ifPresent(GuardedHttp::close);
    local.close();
  }
}
