package io.ashlar.controller.directory.trust;

import io.ashlar.controller.platform.access.CertificateAuthority;
import io.ashlar.tls.Pem;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The cluster's certificate authorities. A rotation has three steps, and every daemon follows one
 * before the next is taken, so that no daemon ever meets a certificate that it cannot verify.
 *
 * @param generation the number of steps so far
 * @param next trusted, but not signing yet
 * @param previous still trusted, but no longer signing
 */
public record Authorities(
    long generation,
    CertificateAuthority signer,
    Optional<CertificateAuthority> next,
    Optional<X509Certificate> previous) {
  private static final String GENERATION = "generation";
  private static final String NEXT_CERTIFICATE = "next.crt";
  private static final String NEXT_KEY = "next.key";
  private static final String PREVIOUS = "previous.crt";

  /** The keys that {@link #rotationEntries} can have. */
  public static final Set<String> ROTATION_KEYS =
      Set.of(GENERATION, NEXT_CERTIFICATE, NEXT_KEY, PREVIOUS);

  /** Never rotated. */
  public static Authorities of(CertificateAuthority signer) {
    return new Authorities(0, signer, Optional.empty(), Optional.empty());
  }

  public static Authorities of(CertificateAuthority signer, Map<String, String> rotation)
      throws GeneralSecurityException {
    return new Authorities(
        Long.parseLong(rotation.getOrDefault(GENERATION, "0")),
        signer,
        rotation.containsKey(NEXT_KEY)
            ? Optional.of(
                CertificateAuthority.of(
                    rotation.getOrDefault(NEXT_CERTIFICATE, ""), rotation.get(NEXT_KEY)))
            : Optional.empty(),
        rotation.containsKey(PREVIOUS)
            ? Optional.of(Pem.certificates(rotation.get(PREVIOUS)).getFirst())
            : Optional.empty());
  }

  /** What is stored beside the signer; nothing before the first rotation. */
  public Map<String, String> rotationEntries() {
    Map<String, String> entries = new TreeMap<>();
    if (generation > 0) {
      entries.put(GENERATION, Long.toString(generation));
    }
    next.ifPresent(it -> entries.put(NEXT_CERTIFICATE, Pem.of(List.of(it.certificate()))));
    next.ifPresent(it -> entries.put(NEXT_KEY, Pem.of(it.key())));
    previous.ifPresent(it -> entries.put(PREVIOUS, Pem.of(List.of(it))));
    return entries;
  }

  /** The signer first. */
  public List<X509Certificate> trusted() {
    return Stream.of(
            Optional.of(signer.certificate()),
            next.map(CertificateAuthority::certificate),
            previous)
        .flatMap(Optional::stream)
        .toList();
  }

  public boolean isRotating() {
    return next.isPresent() || previous.isPresent();
  }

  /** The first step: the successor becomes trusted. */
  public Authorities introducing(CertificateAuthority successor) {
    return new Authorities(generation + 1, signer, Optional.of(successor), Optional.empty());
  }

  /** The second step, in which the successor signs, or the third, which drops its predecessor. */
  public Authorities advanced() {
    return new Authorities(
        generation + 1, next.orElse(signer), Optional.empty(), next.map(_ -> signer.certificate()));
  }

  /** Without the keys. */
  @Override
  public String toString() {
    return "Authorities[generation=" + generation + "]";
  }
}
