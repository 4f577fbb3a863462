package io.ashlar.cli.preflight;

import static io.ashlar.model.Invariants.require;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A machine in the network check, written {@code [NAME=]ADDRESS[:PORT]}. */
record Peer(String name, InetSocketAddress address) {
  static final int REPLICATION_PORT = 7434;

  private static final Pattern FORM =
      Pattern.compile(
          "(?:(?<name>[\\w.-]+)=)?(?:(?:(?<v4>(?:[0-9]+\\.){3}[0-9]+)|\\[(?<v6>[\\p{XDigit}:]+)\\])(?::(?<port>[0-9]{1,5}))?|(?<bare>[\\p{XDigit}]*:[\\p{XDigit}:]+))");

  static Peer parse(String text) {
    Matcher parts = FORM.matcher(text.strip());
    require(
        parts.matches(),
        "--peers '%s': want an IP address, such as 10.20.0.1, fd00::1 or node1=[fd00::1]:7438",
        text);
    String host =
        Stream.of("v4", "v6", "bare")
            .map(parts::group)
            .filter(Objects::nonNull)
            .findFirst()
            .orElseThrow();
    int port =
        parts.group("port") == null ? REPLICATION_PORT : Integer.parseInt(parts.group("port"));
    require(port >= 1 && port <= 65_535, "--peers '%s': want a port from 1 to 65535", text);
    try {
      return new Peer(
          Objects.requireNonNullElse(parts.group("name"), host),
          new InetSocketAddress(InetAddress.ofLiteral(host), port));
    } catch (IllegalArgumentException invalid) {
      throw new IllegalArgumentException(
          "--peers '%s': %s is not an IP address".formatted(text, host), invalid);
    }
  }

  /** The same on every machine, however the address was spelled. */
  String key() {
    return address.getAddress().getHostAddress() + " " + address.getPort();
  }
}
