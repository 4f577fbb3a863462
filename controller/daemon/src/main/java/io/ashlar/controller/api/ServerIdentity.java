package io.ashlar.controller.api;

import io.ashlar.controller.platform.access.CertificateAuthority;
import io.ashlar.text.TextFiles;
import io.ashlar.tls.Pem;
import io.ashlar.tls.TlsIdentity;
import java.io.IOException;
import java.io.Reader;
import java.io.StringReader;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.KeyStoreException;
import java.security.PrivateKey;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.openssl.PEMKeyPair;
import org.bouncycastle.openssl.PEMParser;
import org.bouncycastle.openssl.jcajce.JcaPEMKeyConverter;

/** The API's TLS certificate: an operator's, or one from the cluster's authority. */
final class ServerIdentity {
  /** The key store lives in memory only. */
  static final String PASSWORD = "in-memory";

  private ServerIdentity() {}

  /**
   * Reads {@code tls.crt}, the server's own certificate first, and {@code tls.key}, both PEM.
   *
   * @throws IOException if they are not there or not what they should be
   */
  static KeyStore read(Path folder) throws IOException {
    try {
      return store(
          key(folder.resolve("tls.key")),
          Pem.certificates(TextFiles.read(folder.resolve("tls.crt"))));
    } catch (GeneralSecurityException | IllegalArgumentException wrong) {
      throw new IOException("no certificate and key for the API in " + folder, wrong);
    }
  }

  static KeyStore issue(CertificateAuthority authority, String dnsName) throws IOException {
    TlsIdentity identity = authority.identity(dnsName, Instant.now());
    try {
      return store(identity.key().orElseThrow(), identity.chain());
    } catch (GeneralSecurityException failed) {
      throw new IOException("cannot issue the API's certificate", failed);
    }
  }

  private static KeyStore store(PrivateKey key, List<X509Certificate> chain)
      throws GeneralSecurityException, IOException {
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    store.setKeyEntry("api", key, PASSWORD.toCharArray(), chain.toArray(Certificate[]::new));
    return store;
  }

  static X509Certificate certificateIn(KeyStore store) {
    try {
      return (X509Certificate) store.getCertificate("api");
    } catch (KeyStoreException unloaded) {
      throw new IllegalStateException(unloaded);
    }
  }

  private static PrivateKey key(Path file) throws IOException {
    try (Reader reader = new StringReader(TextFiles.read(file));
        PEMParser parser = new PEMParser(reader)) {
      JcaPEMKeyConverter converter = new JcaPEMKeyConverter();
      return switch (parser.readObject()) {
        case PEMKeyPair pair -> converter.getPrivateKey(pair.getPrivateKeyInfo());
        case PrivateKeyInfo info -> converter.getPrivateKey(info);
        case null, default -> throw new IOException(file + " is no private key in PEM");
      };
    }
  }
}
