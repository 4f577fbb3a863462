package io.ashlar.node.backup;

import io.ashlar.backup.BackupException;
import java.net.URI;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import software.amazon.awssdk.http.urlconnection.ProxyConfiguration;

/**
 * The proxy of an S3 client, from the usual environment variables. The SDK's own lookup reads
 * HTTP_PROXY even for HTTPS, and does not match a domain in NO_PROXY against its hosts.
 */
final class S3Proxy {
  private static final Pattern PROXY =
      Pattern.compile("(?:http://)?([A-Za-z0-9.-]+|\\[[0-9A-Fa-f:]+\\])(?::([0-9]{1,5}))?/?");

  private S3Proxy() {}

  /**
   * @param endpoint empty for AWS
   */
  static ProxyConfiguration of(String endpoint, Map<String, String> environment) {
    String name = endpoint.startsWith("http://") ? "HTTP_PROXY" : "HTTPS_PROXY";
    String value = variable(environment, name);
    if (value.isEmpty()) {
      return ProxyConfiguration.builder().build();
    }
    Matcher proxy = PROXY.matcher(value);
    if (!proxy.matches()) {
      throw BackupException.permanent(
          "the node daemon's %s is not http://HOST:PORT; a proxy with TLS or a login is not"
              + " supported",
          name);
    }
    return ProxyConfiguration.builder()
        .useSystemPropertyValues(false)
        .useEnvironmentVariablesValues(false)
        .endpoint(
            URI.create(
                "http://%s:%s"
                    .formatted(proxy.group(1), Objects.requireNonNullElse(proxy.group(2), "80"))))
        .nonProxyHosts(
            Stream.of(variable(environment, "NO_PROXY").split("[,\\s]+"))
                .filter(entry -> !entry.isEmpty())
                .map(S3Proxy::hostPattern)
                .collect(Collectors.toSet()))
        .build();
  }

  private static String variable(Map<String, String> environment, String name) {
    return environment
        .getOrDefault(name, environment.getOrDefault(name.toLowerCase(Locale.ROOT), ""))
        .strip();
  }

  /** The SDK matches these regular expressions against the lower-case host. */
  private static String hostPattern(String entry) {
    return entry.equals("*")
        ? ".*"
        : "(.*\\.)?" + Pattern.quote(entry.replaceFirst("^\\*?\\.", "").toLowerCase(Locale.ROOT));
  }
}
