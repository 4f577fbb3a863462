package io.ashlar.node.backup;

import io.ashlar.backup.BackupException;
import io.ashlar.tls.Pem;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/**
 * The certificate authorities that a target's connection trusts.
 *
 * @param publicOnes whether those of the Java runtime are among them
 * @param ofTarget the target's own, as PEM
 * @param ofProxy those of a proxy that inspects TLS, as PEM
 */
record Authorities(boolean publicOnes, String ofTarget, String ofProxy) {
  private static final String VARIABLE = "ASHLAR_PROXY_CA";

  /** The target's authority replaces the public ones. */
  static Authorities ofStore(String targetCa, Map<String, String> environment) {
    return new Authorities(
        targetCa.isEmpty(), targetCa, environment.getOrDefault(VARIABLE, "").strip());
  }

  /** For STS and Entra ID, which are public even if the store is not. */
  static Authorities ofIdentityProvider(String targetCa, Map<String, String> environment) {
    return new Authorities(true, targetCa, ofStore(targetCa, environment).ofProxy);
  }

  SSLContext context() {
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(null, ofTarget.isEmpty() && ofProxy.isEmpty() ? null : trustManagers(), null);
      return context;
    } catch (GeneralSecurityException impossible) {
      throw new IllegalStateException("every JDK has TLS", impossible);
    }
  }

  TrustManager[] trustManagers() {
    try {
      List<X509Certificate> trusted = new ArrayList<>(parse("the target's CA", ofTarget));
      trusted.addAll(parse("the node daemon's " + VARIABLE, ofProxy));
      if (publicOnes) {
        trusted.addAll(List.of(((X509TrustManager) managersOf(null)[0]).getAcceptedIssuers()));
      }
      KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
      store.load(null, null);
      for (X509Certificate certificate : trusted) {
        store.setCertificateEntry("ca-" + store.size(), certificate);
      }
      return managersOf(store);
    } catch (GeneralSecurityException | IOException failed) {
      throw BackupException.permanent("cannot load the trusted authorities: %s", failed);
    }
  }

  private static TrustManager[] managersOf(KeyStore store) throws GeneralSecurityException {
    TrustManagerFactory factory =
        TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    factory.init(store);
    return factory.getTrustManagers();
  }

  private static List<X509Certificate> parse(String source, String pem) {
    try {
      return pem.isEmpty() ? List.of() : Pem.certificates(pem);
    } catch (GeneralSecurityException invalid) {
      throw BackupException.permanent(
          "%s is not a PEM certificate: %s", source, invalid.getMessage());
    }
  }
}
