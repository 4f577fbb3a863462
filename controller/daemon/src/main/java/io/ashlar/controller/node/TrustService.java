package io.ashlar.controller.node;

import io.ashlar.control.v1.HeartbeatReply;
import io.ashlar.control.v1.HeartbeatRequest;
import io.ashlar.control.v1.TrustReport;
import io.ashlar.controller.cluster.Cluster;
import io.ashlar.controller.directory.trust.Authorities;
import io.ashlar.controller.directory.trust.CertificateExpiry;
import io.ashlar.controller.directory.trust.ClusterTrust;
import io.ashlar.controller.directory.trust.Lockouts;
import io.ashlar.controller.platform.access.CertificateAuthority;
import io.ashlar.model.NodeId;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongFunction;
import java.util.stream.Stream;

/** Rotates the authority, revokes nodes, and follows what each daemon trusts. Thread-safe. */
public final class TrustService {
  private final ClusterTrust trust;
  private final Cluster cluster;
  private final Lockouts lockouts;
  private final LongFunction<List<String>> controllersBehind;
  private final Map<NodeId, TrustReport> reports = new ConcurrentHashMap<>();

  /** The generation that all daemons had at the previous step. One thread only. */
  private long followed = -1;

  /**
   * @param controllersBehind the other controllers that do not confirm a generation
   */
  public TrustService(
      ClusterTrust trust, Cluster cluster, LongFunction<List<String>> controllersBehind) {
    this.trust = trust;
    this.cluster = cluster;
    this.lockouts = new Lockouts(cluster.nodes(), cluster.platform(), trust::authorities);
    this.controllersBehind = controllersBehind;
  }

  public ClusterTrust trust() {
    return trust;
  }

  public Lockouts lockouts() {
    return lockouts;
  }

  public Authorities authorities() {
    return trust.authorities();
  }

  /** Takes part in a node's heartbeat. Does not block. */
  public void heartbeat(HeartbeatRequest request, HeartbeatReply.Builder reply) {
    if (request.hasTrust()) {
      reports.put(new NodeId(request.getNodeId()), request.getTrust());
      trust.updateFor(request.getTrust()).ifPresent(reply::setTrust);
    }
  }

  /** Returns at once, and joins a rotation that is in progress. */
  public void beginRotation() {
    trust.refresh();
    Authorities now = trust.authorities();
    if (!now.isRotating()) {
      trust.advanceTo(
          now.introducing(
              CertificateAuthority.create(Instant.ofEpochMilli(cluster.platform().epochMillis()))));
    }
  }

  /**
   * Called periodically. A step waits one more period after the last daemon has followed, for the
   * NFS gateways and the API server, which confirm nothing.
   */
  public void step(boolean leads) {
    trust.refresh();
    reports.keySet().removeIf(node -> cluster.nodes().find(node).isEmpty());
    if (leads) {
      recordRejoins();
    }
    Authorities now = trust.authorities();
    boolean ready = leads && now.isRotating() && behind(now).isEmpty();
    if (ready && followed == now.generation()) {
      trust.advanceTo(now.advanced());
    }
    followed = ready ? now.generation() : -1;
  }

  /** So that a rotation waits for such a node again, also after a restart of the controllers. */
  private void recordRejoins() {
    trust
        .excluded()
        .forEach((node, revoked) -> {
          long issued = issuedAt(new NodeId(node));
          if (issued > revoked) {
            trust.noteRejoined(node, issued);
          }
        });
  }

  /** Of the certificate that the node last reported; negative if it has reported none. */
  private long issuedAt(NodeId node) {
    return reports.getOrDefault(node, TrustReport.getDefaultInstance()).getExpiresSeconds()
        - CertificateAuthority.VALID.toSeconds();
  }

  /**
   * The daemons that have yet to follow. A revoked node cannot, and after the last step only
   * reachable nodes count.
   */
  public List<String> behind(Authorities now) {
    if (now.generation() == 0) {
      return List.of();
    }
    Map<String, Long> excluded = trust.excluded();
    Stream<String> nodes =
        cluster.nodes().all().stream()
            .filter(it -> it.reachable() || now.isRotating())
            .filter(it ->
                it.reachable()
                    || issuedAt(it.id()) > excluded.getOrDefault(it.id().value(), Long.MIN_VALUE))
            .filter(it ->
                reports.getOrDefault(it.id(), TrustReport.getDefaultInstance()).getGeneration()
                    < now.generation())
            .map(it -> "node " + it.id() + (it.reachable() ? "" : " (unreachable)"));
    return Stream.concat(
            nodes, controllersBehind.apply(now.generation()).stream().map(it -> "controller " + it))
        .toList();
  }

  /** The node need not have registered: its token may have leaked before. */
  public void revoke(NodeId node, boolean tokensOnly) {
    trust.revoke(node, tokensOnly);
  }

  /** Of the signing authority, and of the nodes as they last reported. */
  public List<CertificateExpiry> expiries() {
    return Stream.concat(
            Stream.of(
                CertificateExpiry.of(
                    CertificateExpiry.Kind.AUTHORITY, authorities().signer().certificate())),
            new TreeMap<>(reports)
                .entrySet().stream()
                    .map(it ->
                        new CertificateExpiry(
                            CertificateExpiry.Kind.NODE,
                            it.getKey().value(),
                            Instant.ofEpochSecond(
                                Math.clamp(
                                    it.getValue().getExpiresSeconds(),
                                    0,
                                    Instant.MAX.getEpochSecond())))))
        .toList();
  }
}
