package io.ashlar.controller.directory.trust;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.controller.directory.SignedNames;
import io.ashlar.controller.directory.Trust;
import io.ashlar.controller.metadata.embedded.EmbeddedStore;
import io.ashlar.controller.platform.access.CertificateAuthority;
import io.ashlar.controller.status.CertificateFindings;
import io.ashlar.controller.status.Finding;
import io.ashlar.model.NodeId;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ClusterTrustTest {
  private static final NodeId NODE = new NodeId("node1");
  private static final Duration DAY = Duration.ofDays(1);

  private Instant now = Instant.now();
  private final SignedNames secret = new SignedNames(new byte[SignedNames.SECRET_BYTES]);
  private final Trust fixed = new Trust(CertificateAuthority.create(now), secret);
  private EmbeddedStore store;
  private ClusterTrust trust;

  @BeforeEach
  void open(@TempDir Path folder) throws Exception {
    store = new EmbeddedStore(folder.resolve("cluster.db"));
    trust = new ClusterTrust(TrustStore.fixed(fixed), store, () -> now);
  }

  @AfterEach
  void close() {
    store.close();
  }

  private X509Certificate issue(String token, Optional<X509Certificate> current) {
    return trust
        .issue(NODE.value(), CertificateAuthority.newKeys().getPublic(), token, current)
        .getFirst();
  }

  @Test
  void aTokenExpiresAndItsCertificateIsStillRenewed() {
    String token = trust.joinToken(NODE, Optional.of(DAY)).orElseThrow();
    X509Certificate first = issue(token, Optional.empty());
    now = now.plus(DAY.multipliedBy(60));
    assertThatThrownBy(() -> issue(token, Optional.empty())).hasMessageContaining("expired at");
    assertThat(issue(token, Optional.of(first)).getNotAfter()).isAfter(first.getNotAfter());
  }

  @Test
  void aReleasedTokenWorksUntilItIsRevoked() {
    String released = secret.tokenOf(NODE).orElseThrow();
    now = now.plus(DAY.multipliedBy(400));
    X509Certificate certificate = issue(released, Optional.empty());
    trust.revoke(NODE, true);
    assertThatThrownBy(() -> issue(released, Optional.empty())).hasMessageContaining("is revoked");
    X509Certificate renewed = issue("", Optional.of(certificate));
    trust.revoke(NODE, false);
    assertThatThrownBy(() -> issue(released, Optional.of(renewed)))
        .hasMessageContaining("is revoked");
    X509Certificate rejoined =
        issue(trust.joinToken(NODE, Optional.of(DAY)).orElseThrow(), Optional.empty());
    assertThat(issue("", Optional.of(rejoined))).isNotEqualTo(rejoined);
  }

  @Test
  void aCertificateThatExpiresSoonIsAFinding() {
    List<CertificateExpiry> expiries =
        List.of(
            CertificateExpiry.of(
                CertificateExpiry.Kind.NODE,
                issue(secret.tokenOf(NODE).orElseThrow(), Optional.empty())));
    assertThat(CertificateFindings.ofExpiries(expiries, now.plus(DAY.multipliedBy(61)))).isEmpty();
    assertThat(CertificateFindings.ofExpiries(expiries, now.plus(DAY.multipliedBy(80))))
        .extracting(Finding::code)
        .containsExactly("CertificateExpiring");
  }
}
