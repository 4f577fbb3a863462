package io.ashlar.node.backup;

import java.io.IOException;
import java.net.Authenticator;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.PasswordAuthentication;
import java.net.Proxy;
import java.net.Socket;
import java.net.URI;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocketFactory;
import software.amazon.awssdk.http.urlconnection.UrlConnectionFactory;
import software.amazon.awssdk.utils.FunctionalUtils;

/** Opens the connections of the AWS SDK, with their proxy, authorities and timeouts. */
final class S3Connections implements UrlConnectionFactory {
  private static final int CONNECT_MILLIS = 10_000;
  private static final int READ_MILLIS = 30_000;

  private final SSLSocketFactory tls;
  private final Map<String, String> environment;

  /** One instance, because only connections with the same one are reused. */
  private final Authenticator proxyLogin = new ProxyLogin();

  S3Connections(Authorities authorities, Map<String, String> environment) {
    this.tls = new AbortableSockets(authorities.context().getSocketFactory());
    this.environment = environment;
  }

  @Override
  public HttpURLConnection createConnection(URI uri) {
    return FunctionalUtils.invokeSafely(() -> open(uri));
  }

  private HttpURLConnection open(URI uri) throws IOException {
    Optional<HttpProxy> proxy = HttpProxy.of(uri, environment);
    var connection =
        (HttpURLConnection)
            (proxy.isPresent()
                ? uri.toURL().openConnection(new Proxy(Proxy.Type.HTTP, proxy.get().address()))
                : uri.toURL().openConnection());
    connection.setConnectTimeout(CONNECT_MILLIS);
    connection.setReadTimeout(READ_MILLIS);
    Optional<String> login = proxy.flatMap(HttpProxy::authorization);
    if (connection instanceof HttpsURLConnection https) {
      https.setSSLSocketFactory(tls);
      // A header would go through the tunnel, to the server.
      if (login.isPresent()) {
        https.setAuthenticator(proxyLogin);
      }
    } else if (login.isPresent()) {
      connection.setRequestProperty("Proxy-Authorization", login.get());
    }
    return connection;
  }

  private final class ProxyLogin extends Authenticator {
    @Override
    protected PasswordAuthentication getPasswordAuthentication() {
      if (getRequestorType() != RequestorType.PROXY) {
        return null;
      }
      return HttpProxy.of(URI.create("https://" + getRequestingURL().getHost()), environment)
          .map(proxy -> new PasswordAuthentication(proxy.user(), proxy.password().toCharArray()))
          .orElse(null);
    }
  }

  /**
   * The SDK ends a request that has timed out by closing its socket. Without SO_LINGER, closing a
   * TLS socket waits for ever for a write that the server does not read.
   */
  private static final class AbortableSockets extends SSLSocketFactory {
    private final SSLSocketFactory tls;

    AbortableSockets(SSLSocketFactory tls) {
      this.tls = tls;
    }

    private static Socket abortable(Socket socket) throws IOException {
      socket.setSoLinger(true, 1);
      return socket;
    }

    @Override
    public Socket createSocket() throws IOException {
      return abortable(tls.createSocket());
    }

    @Override
    public Socket createSocket(Socket tunnel, String host, int port, boolean autoClose)
        throws IOException {
      return abortable(tls.createSocket(tunnel, host, port, autoClose));
    }

    @Override
    public Socket createSocket(String host, int port) throws IOException {
      return abortable(tls.createSocket(host, port));
    }

    @Override
    public Socket createSocket(String host, int port, InetAddress local, int localPort)
        throws IOException {
      return abortable(tls.createSocket(host, port, local, localPort));
    }

    @Override
    public Socket createSocket(InetAddress host, int port) throws IOException {
      return abortable(tls.createSocket(host, port));
    }

    @Override
    public Socket createSocket(InetAddress host, int port, InetAddress local, int localPort)
        throws IOException {
      return abortable(tls.createSocket(host, port, local, localPort));
    }

    @Override
    public String[] getDefaultCipherSuites() {
      return tls.getDefaultCipherSuites();
    }

    @Override
    public String[] getSupportedCipherSuites() {
      return tls.getSupportedCipherSuites();
    }
  }
}
