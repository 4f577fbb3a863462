package io.ashlar.controller;

import io.ashlar.controller.nodes.SignedNames;
import io.ashlar.controller.nodes.Trust;
import io.ashlar.controller.store.ClusterStore;
import io.ashlar.controller.store.ClusterStore.Collection;
import io.ashlar.controller.store.ClusterStore.StoreException;
import io.ashlar.controller.store.Records;
import io.ashlar.controller.tls.CertificateAuthority;
import io.ashlar.model.StoredAs;
import io.ashlar.tls.Pem;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.Base64;
import java.util.List;

/**
 * The authority of a cluster without Kubernetes, in the store that all its controllers share; the
 * first of them makes it.
 *
 * @param certificate of the authority, PEM
 * @param key its private one, PEM
 * @param tokenSecret of the nodes' tokens, Base64
 */
record StoredTrust(
    @StoredAs("certificate") String certificate,
    @StoredAs("key") String key,
    @StoredAs("tokenSecret") String tokenSecret) {
  private static final String KEY = "authority";

  /**
   * @throws StoreException if the store does not answer, or has something else there
   */
  static Trust of(ClusterStore store) {
    Records<StoredTrust> records = new Records<>(store, Collection.CLUSTER, StoredTrust.class);
    if (records.get(KEY).isEmpty()) {
      var _ = records.create(KEY, made()); // another controller may have been faster
    }
    return records.get(KEY).orElseThrow().value().trust();
  }

  private static StoredTrust made() {
    CertificateAuthority authority = CertificateAuthority.create(Instant.now());
    byte[] secret = new byte[SignedNames.SECRET_BYTES];
    new SecureRandom().nextBytes(secret);
    return new StoredTrust(
        Pem.of(List.of(authority.certificate())),
        Pem.of(authority.key()),
        Base64.getEncoder().encodeToString(secret));
  }

  private Trust trust() {
    try {
      return new Trust(
          CertificateAuthority.of(certificate, key),
          new SignedNames(Base64.getDecoder().decode(tokenSecret)));
    } catch (GeneralSecurityException | IllegalArgumentException broken) {
      throw new StoreException("the record of the cluster's authority is broken", broken);
    }
  }

  /** Neither key is for logs. */
  @Override
  public String toString() {
    return "StoredTrust";
  }
}
