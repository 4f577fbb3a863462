package io.ashlar.controller.directory.trust;

import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;

/**
 * When a certificate expires.
 *
 * @param node empty unless it is a node's
 */
public record CertificateExpiry(Kind kind, String node, Instant time) {
  /** A daemon renews its own with 30 days left, so by the warning it has long failed to. */
  public enum Kind {
    AUTHORITY(90),
    CONTROLLER(14),
    API(14),
    NODE(14);

    private final Duration warning;

    Kind(int warningDays) {
      this.warning = Duration.ofDays(warningDays);
    }

    public Duration warning() {
      return warning;
    }

    public String text() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  public static CertificateExpiry of(Kind kind, X509Certificate certificate) {
    return new CertificateExpiry(kind, "", certificate.getNotAfter().toInstant());
  }

  public boolean isNear(Instant now) {
    return now.plus(kind.warning).isAfter(time);
  }
}
