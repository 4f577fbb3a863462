package io.ashlar.node.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNullElse;

import io.ashlar.backup.BackupException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URLDecoder;
import java.util.Base64;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The proxy for an endpoint, from the usual environment variables. The AWS SDK's own lookup reads
 * HTTP_PROXY even for HTTPS, and does not match a domain in NO_PROXY against its hosts.
 *
 * <p>The JDK sends a login for an HTTPS endpoint only if jdk.http.auth.tunneling.disabledSchemes is
 * empty, as it is in the packaged runtime.
 *
 * @param user empty without a login
 */
record HttpProxy(String host, int port, String user, String password) {
  private static final Pattern URL =
      Pattern.compile(
          "(?:http://)?(?:(?<user>(?:[^%:/]|%\\p{XDigit}{2})+)"
              + "(?::(?<password>(?:[^%/]|%\\p{XDigit}{2})*))?@)?"
              + "(?<host>[A-Za-z0-9.-]+|\\[[0-9A-Fa-f:]+\\])(?::(?<port>[0-9]{1,5}))?/?");

  /** Empty for a direct connection. */
  static Optional<HttpProxy> of(URI server, Map<String, String> environment) {
    String name = "http".equals(server.getScheme()) ? "HTTP_PROXY" : "HTTPS_PROXY";
    String value = variable(environment, name);
    if (value.isEmpty() || isExempt(String.valueOf(server.getHost()), environment)) {
      return Optional.empty();
    }
    Matcher url = URL.matcher(value);
    if (!url.matches()) {
      throw BackupException.permanent(
          "the node daemon's %s is not http://[USER:PASSWORD@]HOST:PORT: percent-encode the login."
              + " A proxy with TLS is not supported",
          name);
    }
    return Optional.of(
        new HttpProxy(
            url.group("host"),
            Integer.parseInt(requireNonNullElse(url.group("port"), "80")),
            decoded(url.group("user")),
            decoded(url.group("password"))));
  }

  InetSocketAddress address() {
    return InetSocketAddress.createUnresolved(host, port);
  }

  /** The value of the header Proxy-Authorization, if there is a login. */
  Optional<String> authorization() {
    if (user.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        "Basic " + Base64.getEncoder().encodeToString((user + ":" + password).getBytes(UTF_8)));
  }

  /** Without the login. */
  @Override
  public String toString() {
    return host + ":" + port;
  }

  private static String decoded(String part) {
    return URLDecoder.decode(requireNonNullElse(part, "").replace("+", "%2B"), UTF_8);
  }

  private static String variable(Map<String, String> environment, String name) {
    return environment
        .getOrDefault(name, environment.getOrDefault(name.toLowerCase(Locale.ROOT), ""))
        .strip();
  }

  private static boolean isExempt(String host, Map<String, String> environment) {
    String dotted = "." + host.toLowerCase(Locale.ROOT);
    return Stream.of(variable(environment, "NO_PROXY").toLowerCase(Locale.ROOT).split("[,\\s]+"))
        .anyMatch(it -> it.equals("*") || dotted.endsWith("." + it.replaceFirst("^\\*?\\.", "")));
  }
}
