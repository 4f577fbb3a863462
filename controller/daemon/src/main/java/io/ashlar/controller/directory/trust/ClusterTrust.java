package io.ashlar.controller.directory.trust;

import io.ashlar.control.v1.Revocation;
import io.ashlar.control.v1.TrustReport;
import io.ashlar.control.v1.TrustUpdate;
import io.ashlar.controller.directory.NodeTokens;
import io.ashlar.controller.directory.SignedNames;
import io.ashlar.controller.directory.Trust;
import io.ashlar.controller.metadata.ClusterStore;
import io.ashlar.controller.metadata.Records;
import io.ashlar.controller.metadata.Records.Versioned;
import io.ashlar.controller.node.TrustService;
import io.ashlar.controller.platform.access.CertificateAuthority;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.model.NodeId;
import io.ashlar.tls.Pem;
import io.ashlar.tls.Tls;
import io.ashlar.tls.TlsNames;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This controller's view of the authorities and revocations, and the certificates and tokens that
 * it issues under them. Thread-safe; blocks on the stores.
 */
public final class ClusterTrust {
  private static final Logger log = LoggerFactory.getLogger(ClusterTrust.class);
  private static final String KEY = "revocations";

  private final TrustStore store;
  private final Optional<Records<Revocations>> records;
  private final Supplier<Instant> clock;
  private final List<Consumer<Authorities>> authorityListeners = new CopyOnWriteArrayList<>();
  private final List<Tls> guarded = new CopyOnWriteArrayList<>();
  private volatile Authorities authorities;
  private volatile long appliedGeneration;
  private volatile Revocations revocations = Revocations.NONE;

  /** Ascending, for the heartbeats. */
  private volatile List<Revocation> published = List.of();

  /** {@link TrustService} checks the feature level before anything is written. */
  public ClusterTrust(TrustStore store, ClusterStore metadata, Supplier<Instant> clock) {
    this(
        store,
        Optional.of(
            new Records<>(metadata, ClusterStore.Collection.CLUSTER, Revocations.class, _ -> true)),
        clock);
  }

  /** Without rotation and revocation. */
  public static ClusterTrust fixed(Trust trust, Supplier<Instant> clock) {
    return new ClusterTrust(TrustStore.fixed(trust), Optional.empty(), clock);
  }

  private ClusterTrust(
      TrustStore store, Optional<Records<Revocations>> records, Supplier<Instant> clock) {
    this.store = store;
    this.records = records;
    this.clock = clock;
    this.authorities = store.read();
    this.appliedGeneration = authorities.generation();
    var _ = readRevocations();
  }

  public Authorities authorities() {
    return authorities;
  }

  /** The generation that all of this controller's listeners use. */
  public long appliedGeneration() {
    return appliedGeneration;
  }

  /** Told of each later generation, again if any listener fails. */
  public void onChange(Consumer<Authorities> listener) {
    authorityListeners.add(listener);
  }

  /** Keeps its revocations current. */
  public synchronized void guard(Tls tls) {
    guarded.add(tls);
    tls.revoke(revocations.latestStarts());
  }

  /** Picks up what other controllers have stored. */
  public void refresh() {
    var _ = readRevocations();
    apply(store.read());
  }

  private synchronized void apply(Authorities stored) {
    if (stored.generation() > appliedGeneration) {
      authorities = stored;
      authorityListeners.forEach(it -> it.accept(stored));
      appliedGeneration = stored.generation();
      log.info(
          "certificate authorities changed generation={} rotating={}",
          stored.generation(),
          stored.isRotating());
    }
  }

  public void advanceTo(Authorities next) {
    store.advanceTo(next);
    refresh();
  }

  private Revocations readRevocations() {
    return learn(records.flatMap(it -> it.get(KEY)).map(Versioned::value).orElse(Revocations.NONE));
  }

  /** A slow read, or a restored store, takes no revocation back. */
  private synchronized Revocations learn(Revocations stored) {
    if (stored.latest() > revocations.latest()) {
      revocations = stored;
      Map<String, Instant> starts = stored.latestStarts();
      guarded.forEach(it -> it.revoke(starts));
      published =
          starts.entrySet().stream()
              .sorted(Map.Entry.comparingByValue())
              .map(it ->
                  Revocation.newBuilder()
                      .setName(it.getKey())
                      .setNotBeforeSeconds(it.getValue().getEpochSecond())
                      .build())
              .toList();
    } else if (stored.latest() == revocations.latest()) {
      revocations = stored; // a node may have rejoined
    }
    return revocations;
  }

  /** See {@link Revocations#excluded}. Does not block. */
  public Map<String, Long> excluded() {
    return revocations.excluded();
  }

  public void noteRejoined(String node, long issued) {
    records
        .flatMap(it -> it.update(KEY, old -> old.withRejoined(node, issued)))
        .map(Versioned::value)
        .ifPresent(this::learn);
  }

  public void revoke(NodeId node, boolean tokensOnly) {
    Records<Revocations> stored = records.orElseThrow();
    boolean ownTokens = store.tokens() instanceof SignedNames;
    UnaryOperator<Revocations> change =
        old -> {
          Revocations next = old.with(node.value(), tokensOnly, clock.get());
          return ownTokens ? next : next.pruned();
        };
    var _ =
        learn(
            stored
                .create(KEY, change.apply(Revocations.NONE))
                .or(() -> stored.update(KEY, change))
                .orElseThrow()
                .value());
    log.info("credentials revoked node={} tokensOnly={}", node, tokensOnly);
  }

  /** What a node lacks, if anything. Does not block, and is cheap if it lacks nothing. */
  public Optional<TrustUpdate> updateFor(TrustReport report) {
    TrustUpdate.Builder update = TrustUpdate.newBuilder();
    Authorities now = authorities;
    if (now.generation() > report.getGeneration()) {
      update.setGeneration(now.generation()).setAuthorities(Pem.of(now.trusted()));
    }
    published.reversed().stream()
        .takeWhile(it -> it.getNotBeforeSeconds() > report.getRevocationsUntil())
        .forEach(update::addRevocations);
    return Optional.of(update.build()).filter(it -> !it.equals(TrustUpdate.getDefaultInstance()));
  }

  /**
   * Empty where Kubernetes issues the tokens.
   *
   * @param lifetime empty for a token that lasts until it is revoked
   */
  public Optional<String> joinToken(NodeId node, Optional<Duration> lifetime) {
    if (!(store.tokens() instanceof SignedNames secret)) {
      return store.tokens().tokenOf(node);
    }
    long expires = lifetime.map(it -> clock.get().plus(it).getEpochSecond()).orElse(0L);
    return Optional.of(
        new JoinToken(node.value(), expires, readRevocations().of(node.value()).tokens())
            .signedWith(secret));
  }

  /**
   * Signs a node's key. Where Ashlar issues the tokens, which expire, a valid certificate proves
   * the name too. On Kubernetes it does not, so a stolen one cannot be renewed.
   *
   * @return the chain
   */
  public List<X509Certificate> issue(
      String node, PublicKey key, String token, Optional<X509Certificate> current) {
    long revoked = readRevocations().of(node).certificates();
    NodeTokens tokens = store.tokens();
    if (!(tokens instanceof SignedNames secret)) {
      if (tokens.nodeOf(token).filter(it -> it.value().equals(node)).isEmpty()) {
        throw notProved(node);
      }
    } else if (current.filter(it -> isValid(it, node, revoked)).isEmpty()) {
      requireValid(
          JoinToken.verify(token, secret)
              .filter(it -> it.node().equals(node))
              .orElseThrow(() -> notProved(node)));
    }
    CertificateAuthority signer = authorities.signer();
    Instant issued = Collections.max(List.of(clock.get(), Instant.ofEpochSecond(revoked + 1)));
    return List.of(signer.issue(key, TlsNames.node(node), issued), signer.certificate());
  }

  /** Checked again, because a connection can outlive its certificate and that one's authority. */
  private boolean isValid(X509Certificate certificate, String node, long revoked) {
    return Tls.nameIn(certificate).equals(Optional.of(TlsNames.node(node)))
        && certificate
            .getNotBefore()
            .toInstant()
            .isAfter(CertificateAuthority.startOf(Instant.ofEpochSecond(revoked)))
        && certificate.getNotAfter().toInstant().isAfter(clock.get())
        && Tls.isSignedBy(certificate, authorities.trusted());
  }

  private void requireValid(JoinToken token) {
    boolean revoked = token.stamp() != revocations.of(token.node()).tokens();
    if (revoked || (token.expires() != 0 && token.expires() < clock.get().getEpochSecond())) {
      throw new RefusedException(
          RefusedException.Kind.FORBIDDEN,
          "the join token of node %s %s: make a new one with 'ashlar node token'",
          token.node(),
          revoked ? "is revoked" : "expired at " + Instant.ofEpochSecond(token.expires()));
    }
  }

  private static RefusedException notProved(String node) {
    return new RefusedException(
        RefusedException.Kind.FORBIDDEN,
        "the token does not prove to be node '%s'",
        node.length() > 253 ? "..." : node);
  }
}
