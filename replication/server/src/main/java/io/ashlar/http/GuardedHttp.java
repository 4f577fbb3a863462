package io.ashlar.http;

import io.javalin.Javalin;
import io.javalin.config.JavalinConfig;
import io.javalin.http.Context;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.eclipse.jetty.ee10.servlet.ServletContextRequest;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.server.ConnectionMetaData;
import org.eclipse.jetty.server.Connector;
import org.eclipse.jetty.server.HttpConfiguration;
import org.eclipse.jetty.server.HttpConnectionFactory;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;
import org.eclipse.jetty.server.SslConnectionFactory;
import org.eclipse.jetty.unixdomain.server.UnixDomainServerConnector;
import org.eclipse.jetty.util.ssl.SslContextFactory;

/**
 * An HTTP server that bears bad clients; its handlers run on virtual threads. They should answer
 * within 3 seconds, the least that {@link HttpGuard} gives a connection.
 */
public final class GuardedHttp implements AutoCloseable {
  private final HttpGuard guard = new HttpGuard();
  private final Javalin server;

  private GuardedHttp(Consumer<JavalinConfig> routes, Consumer<JavalinConfig> place) {
    server =
        Javalin.create(config -> {
          config.startup.showJavalinBanner = false;
          config.concurrency.useVirtualThreads = true;
          config.events.serverStarting(() -> guard.watch(server().jettyServer().server()));
          place.accept(config);
          routes.accept(config);
        });
    server.start();
  }

  private Javalin server() {
    return server;
  }

  /** Binds a port and serves, in plain text. */
  public static GuardedHttp on(InetSocketAddress address, Consumer<JavalinConfig> routes) {
    return new GuardedHttp(
        routes,
        config -> {
          config.jetty.host = address.getHostString();
          config.jetty.port = address.getPort();
        });
  }

  /** Binds a port and serves, with TLS 1.3 only. */
  public static GuardedHttp on(
      InetSocketAddress address, SslContextFactory.Server tls, Consumer<JavalinConfig> routes) {
    tls.setIncludeProtocols("TLSv1.3");
    return new GuardedHttp(
        routes,
        config ->
            config.jetty.addConnector((jetty, http) -> tlsConnector(jetty, http, tls, address)));
  }

  private static Connector tlsConnector(
      Server jetty,
      HttpConfiguration http,
      SslContextFactory.Server tls,
      InetSocketAddress address) {
    ServerConnector connector =
        new ServerConnector(
            jetty, new SslConnectionFactory(tls, "http/1.1"), new HttpConnectionFactory(http));
    connector.setHost(address.getHostString());
    connector.setPort(address.getPort());
    return connector;
  }

  /**
   * Serves on a Unix socket, to root and to our own user. A file that is there already is taken for
   * that of a killed process: the caller knows that no other one lives.
   *
   * @throws IOException if the file cannot be replaced
   */
  public static GuardedHttp on(Path socket, Consumer<JavalinConfig> routes) throws IOException {
    Files.deleteIfExists(socket);
    GuardedHttp http =
        new GuardedHttp(
            routes,
            config ->
                config.jetty.addConnector((jetty, configuration) -> {
                  UnixDomainServerConnector connector =
                      new UnixDomainServerConnector(
                          jetty, new HttpConnectionFactory(configuration));
                  connector.setUnixDomainPath(socket);
                  return connector;
                }));
    Files.setPosixFilePermissions(socket, PosixFilePermissions.fromString("rw-------"));
    return http;
  }

  /**
   * Restarts the connection's time limit, for a request that has just arrived. A proxy may have
   * sent it on a connection that was about to expire.
   */
  public static void renew(Context exchange) {
    onGuard(exchange, HttpGuard::renew);
  }

  /**
   * Stops that limit until the next {@link #renew}, for an authenticated request that has arrived
   * whole. The time is then the server's, not the client's.
   */
  public static void suspend(Context exchange) {
    onGuard(exchange, HttpGuard::suspend);
  }

  private static void onGuard(Context exchange, BiConsumer<HttpGuard, Connection> action) {
    ConnectionMetaData connection =
        ServletContextRequest.getServletContextRequest(exchange.req()).getConnectionMetaData();
    if (connection.getConnector().getServer().getAttribute(HttpGuard.class.getName())
        instanceof HttpGuard guard) {
      action.accept(guard, connection.getConnection());
    }
  }

  /** Of a server on a port. */
  public int port() {
    return server.port();
  }

  @Override
  public void close() {
    server.stop();
    guard.close();
  }
}
