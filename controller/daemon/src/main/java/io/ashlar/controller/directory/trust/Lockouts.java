package io.ashlar.controller.directory.trust;

import io.ashlar.controller.directory.NodeDirectory;
import io.ashlar.controller.platform.Platform;
import io.ashlar.model.NodeId;
import io.ashlar.progress.DependencyProblem;
import io.ashlar.tls.Tls;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Supplier;

/**
 * Why running nodes cannot authenticate. Their reports are unauthenticated, so they count only for
 * known nodes that are unreachable, and lead to findings, never to a decision. Thread-safe.
 */
public final class Lockouts {
  private static final Duration RETENTION = Duration.ofSeconds(30);

  public enum Cause {
    CLOCK,
    AUTHORITY,
    EXPIRY
  }

  /**
   * @param time the node's clock, or when its certificate expired
   */
  public record Lockout(NodeId node, Cause cause, Instant time) {}

  private record Report(Lockout lockout, long atNanos) {}

  private final NodeDirectory nodes;
  private final Platform platform;
  private final Supplier<Authorities> authorities;
  private final Map<NodeId, Report> reports = new ConcurrentSkipListMap<>();

  public Lockouts(NodeDirectory nodes, Platform platform, Supplier<Authorities> authorities) {
    this.nodes = nodes;
    this.platform = platform;
    this.authorities = authorities;
  }

  public void report(NodeId node, Instant clock, Optional<X509Certificate> certificate) {
    reports.compute(
        node,
        (_, _) ->
            judge(node, clock, certificate)
                .map(it -> new Report(it, platform.nanos()))
                .filter(this::isCurrent)
                .orElse(null));
  }

  private Optional<Lockout> judge(
      NodeId node, Instant clock, Optional<X509Certificate> certificate) {
    Instant now = Instant.ofEpochMilli(platform.epochMillis());
    if (DependencyProblem.Kind.isSkewed(clock, now)) {
      return Optional.of(new Lockout(node, Cause.CLOCK, clock));
    }
    if (certificate.filter(it -> !Tls.isSignedBy(it, authorities.get().trusted())).isPresent()) {
      return Optional.of(new Lockout(node, Cause.AUTHORITY, clock));
    }
    return certificate
        .map(it -> it.getNotAfter().toInstant())
        .filter(now::isAfter)
        .map(it -> new Lockout(node, Cause.EXPIRY, it));
  }

  private boolean isCurrent(Report report) {
    NodeId node = report.lockout.node;
    return platform.nanos() - report.atNanos < RETENTION.toNanos()
        && nodes.find(node).isPresent()
        && !nodes.isHeard(node);
  }

  public boolean has(NodeId node) {
    return Optional.ofNullable(reports.get(node)).filter(this::isCurrent).isPresent();
  }

  /** By node. */
  public List<Lockout> all() {
    reports.values().removeIf(it -> !isCurrent(it));
    return reports.values().stream().map(Report::lockout).toList();
  }
}
