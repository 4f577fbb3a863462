package io.ashlar.keys;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.codec.DataKey;
import io.ashlar.keys.KeyException.Kind;
import io.ashlar.tls.Pem;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Against a server that answers as Vault does. */
final class VaultTransitTest {
  private TransitServer vault;

  @BeforeEach
  void start() throws Exception {
    vault = new TransitServer(null);
    vault.rotate("ashlar");
  }

  @AfterEach
  void stop() {
    vault.close();
  }

  private Map<String, String> secrets(String... more) {
    Map<String, String> secrets = new HashMap<>();
    secrets.put("vault-address", "http://127.0.0.1:" + vault.port() + "/");
    secrets.put("vault-token", TransitServer.TOKEN + "\n");
    secrets.put("vault-key", "ashlar");
    for (int i = 0; i < more.length; i += 2) {
      secrets.put(more[i], more[i + 1]);
    }
    return secrets;
  }

  private Keyring keyring(String... more) {
    return Keyring.of(secrets(more), Optional.empty());
  }

  @Test
  void aDataKeyIsWrappedByVaultAndComesBack() {
    WrappedKey key = keyring().newKey();

    assertThat(key.text()).startsWith("vault:v1:");
    assertThat(key.wrappedBy()).isEqualTo("vault:v1");
    DataKey unwrapped = keyring("vault-namespace", "team/a").unwrap(key);
    assertThat(unwrapped.check()).isEqualTo(key.check());
    assertThat(vault.asked)
        .containsExactly("/v1/transit/encrypt/ashlar", "team/a/v1/transit/decrypt/ashlar");
  }

  @Test
  void aRotatedKeyWrapsAnewAndTheOldOneCanGo() {
    WrappedKey old = keyring().newKey();
    assertThat(keyring().renewed(old)).isEmpty();

    vault.rotate("ashlar");
    WrappedKey renewed = keyring().renewed(old).orElseThrow();
    vault.forgetBelow(2);

    assertThat(renewed.wrappedBy()).isEqualTo("vault:v2");
    assertThat(keyring().unwrap(renewed).check()).isEqualTo(old.check());
    refused(Kind.WRONG, "too old", () -> keyring().unwrap(old));
  }

  @Test
  void whatVaultRefusesIsToldByItsKind() {
    WrappedKey key = keyring().newKey();
    refused(Kind.DENIED, "permission denied", () -> keyring("vault-token", "other").unwrap(key));
    refused(Kind.WRONG, "not found", () -> keyring("vault-key", "none").unwrap(key));
    refused(Kind.WRONG, "no handler", () -> keyring("vault-mount", "kv").unwrap(key));
    vault.rotate("another");
    refused(Kind.WRONG, "authentication failed", () -> keyring("vault-key", "another").unwrap(key));
    vault.seal(true);
    refused(Kind.UNREACHABLE, "Vault is sealed", () -> keyring().unwrap(key));
    vault.seal(false);
    assertThat(keyring().unwrap(key)).isNotNull();
    Keyring late = keyring();
    vault.close();
    refused(Kind.UNREACHABLE, "/v1/transit/", () -> late.unwrap(key));
  }

  @Test
  void whatWasWrappedByAnotherKindOfKeyIsNotSentToVault() {
    WrappedKey local = new WrappedKey("ashlar:00:AAAA", "0".repeat(16));
    refused(Kind.WRONG, "wrapped by ashlar:00", () -> keyring().unwrap(local));
    assertThat(vault.asked).isEmpty();
  }

  @Test
  void secretsThatAreMissingOrWrongAreNamedAndNotShown() {
    refused(Kind.WRONG, "vault-token is missing", () -> keyring("vault-token", " "));
    String printed = "Key    Value\ntoken  " + TransitServer.TOKEN; // by 'vault token create'
    refused(Kind.WRONG, "vault-token", () -> keyring("vault-token", printed).newKey());
    refused(Kind.WRONG, "vault-namespace", () -> keyring("vault-namespace", "a\nb").newKey());
    refused(Kind.WRONG, "vault-key is missing", () -> keyring("vault-key", ""));
    refused(Kind.WRONG, "not a valid name", () -> keyring("vault-key", "../sys/raw"));
    for (String address : List.of("vault", "ftp://vault", "http://", "https://a b")) {
      refused(Kind.WRONG, "want https://HOST:PORT", () -> keyring("vault-address", address));
    }
    refused(Kind.WRONG, "vault-ca", () -> keyring("vault-ca", "none"));
    refused(Kind.WRONG, "want one", () -> keyring("encryption-key", "x"));
  }

  @Test
  void overTlsOnlyTheNamedAuthorityIsBelieved() throws Exception {
    X509Bundle authority =
        certificate().subject("CN=ca").setIsCertificateAuthority(true).buildSelfSigned();
    X509Bundle own =
        certificate().subject("CN=vault").addSanIpAddress("127.0.0.1").buildIssuedBy(authority);
    KeyManagerFactory keys = own.toKeyManagerFactory();
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(keys.getKeyManagers(), null, null);
    try (TransitServer secure = new TransitServer(context)) {
      secure.rotate("ashlar");
      String address = "https://127.0.0.1:" + secure.port();
      String pem = Pem.of(List.of(authority.getCertificate()));
      Keyring believing = keyring("vault-address", address, "vault-ca", pem);
      assertThat(believing.unwrap(believing.newKey())).isNotNull();
      refused(Kind.UNREACHABLE, "SSL", () -> keyring("vault-address", address).newKey());
    }
  }

  private static CertificateBuilder certificate() {
    return new CertificateBuilder().ecp256();
  }

  private static void refused(
      Kind kind, String reason, org.assertj.core.api.ThrowableAssert.ThrowingCallable call) {
    assertThatThrownBy(call)
        .hasMessageContaining(reason)
        .hasMessageNotContaining(TransitServer.TOKEN)
        .isInstanceOfSatisfying(
            KeyException.class, refused -> assertThat(refused.kind()).isEqualTo(kind));
  }
}
