package io.ashlar.node.backup;

import static java.util.Objects.requireNonNullElse;

import com.google.common.base.Ascii;
import com.google.common.base.Throwables;
import io.ashlar.backup.BackupException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.net.http.HttpTimeoutException;
import java.nio.channels.UnresolvedAddressException;
import java.security.cert.CertPathBuilderException;
import java.security.cert.CertPathValidatorException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.util.concurrent.TimeoutException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLException;

/** What the failures of S3 and Azure requests have in common. */
final class HttpFailures {
  /** Leaves space for the key and the advice in a stored message. */
  private static final int SERVER_CHARS_MAX = 250;

  static final int NOT_IMPLEMENTED = 501;
  static final int PROXY_LOGIN_REQUIRED = 407;
  static final String PROXY_LOGIN_ADVICE =
      "the proxy wants a Basic login: correct the one in the node daemon's HTTPS_PROXY or"
          + " HTTP_PROXY, or exempt the host in NO_PROXY";

  /** The JDK's two clients report a proxy's answer to CONNECT only in these words. */
  private static final Pattern REFUSED_TUNNEL =
      Pattern.compile("(?:Proxy returns \"HTTP/\\S+|Tunnel failed, got:) (\\d{3})");

  private HttpFailures() {}

  static boolean isTransient(int status) {
    return (status >= 500 && status != NOT_IMPLEMENTED) || status == 408 || status == 429;
  }

  /** A request that got no response. The innermost known cause gives the advice. */
  static BackupException unanswered(String what, Throwable failure) {
    for (Throwable cause : Throwables.getCausalChain(failure)) {
      Matcher tunnel = REFUSED_TUNNEL.matcher(String.valueOf(cause.getMessage()));
      if (tunnel.find()) {
        int status = Integer.parseInt(tunnel.group(1));
        String text = "%s: the proxy refused the connection (HTTP %d)".formatted(what, status);
        return status == PROXY_LOGIN_REQUIRED
            ? BackupException.permanent("%s; %s", text, PROXY_LOGIN_ADVICE)
            : BackupException.retryable(
                "%s; check that it allows and reaches the host, or exempt the host in NO_PROXY",
                text);
      }
    }
    return BackupException.retryable(
        "%s: %s%s",
        what,
        oneLine(requireNonNullElse(failure.getMessage(), failure.toString())),
        Throwables.getCausalChain(failure).reversed().stream()
            .map(HttpFailures::advice)
            .filter(it -> !it.isEmpty())
            .findFirst()
            .map(it -> "; " + it)
            .orElse(""));
  }

  private static String advice(Throwable cause) {
    return switch (cause) {
      case UnknownHostException _, UnresolvedAddressException _ ->
          "the host name does not resolve: check the endpoint, region and virtualHosted, and the"
              + " node's DNS";
      case ConnectException _, NoRouteToHostException _ ->
          "the node cannot connect: check the endpoint's host and port, and that the server runs";
      case SocketTimeoutException _, HttpTimeoutException _, TimeoutException _ ->
          "the server does not respond: check it, and the node's firewall and proxy";
      case CertificateExpiredException _, CertificateNotYetValidException _ ->
          "the server's certificate is not valid now: renew it, or correct the node's clock";
      case CertPathBuilderException _, CertPathValidatorException _ ->
          "the server's certificate is not trusted: give its authority with --endpoint-ca, or that"
              + " of a proxy in the chart value proxy.ca";
      case CertificateException _ -> "use a host name that is in the server's certificate";
      case SSLException _ -> "check that the endpoint's port serves TLS";
      default -> "";
    };
  }

  /** The server's text ends up in logs and events. */
  static String oneLine(String text) {
    return Ascii.truncate(text.replaceAll("[\\s\\p{Cc}]+", " ").strip(), SERVER_CHARS_MAX, "...");
  }
}
