package io.ashlar.controller.internal.status;

import io.ashlar.controller.internal.trust.CertificateExpiry;
import java.time.Instant;
import java.util.List;

/** Certificates that expire, and a rotation of the authority. Pure. */
public final class CertificateFindings {
  private CertificateFindings() {}

  public static List<Finding> ofExpiries(List<CertificateExpiry> expiries, Instant now) {
    return expiries.stream().filter(it -> it.isNear(now)).map(it -> finding(it, now)).toList();
  }

  private static Finding finding(CertificateExpiry expiry, Instant now) {
    String when =
        (expiry.time().isAfter(now) ? " expires at " : " expired at ") + expiry.time() + ".";
    return switch (expiry.kind()) {
      case AUTHORITY ->
          expiring(
              "The certificate authority" + when,
              "Replace it, which interrupts nothing:",
              "ashlar cluster rotate-ca");
      case CONTROLLER ->
          expiring(
              "The controller's certificate" + when,
              "It renews itself: check the controller's clock and log.",
              "ashlar status");
      case API ->
          expiring(
              "The API's certificate" + when,
              "Replace tls.crt and tls.key in --api-tls-dir, or in the Secret that"
                  + " controller.api.secret names.",
              "ashlar status");
      case NODE ->
          expiring(
              "The certificate of node " + expiry.node() + when,
              "Its renewal fails: look for certificate_not_renewed in the node's log, and check its"
                  + " clock.",
              "ashlar node get " + expiry.node());
    };
  }

  private static Finding expiring(String message, String remedy, String command) {
    return new Finding(
        Finding.Severity.WARNING, FindingCode.CERTIFICATE_EXPIRING, message, remedy, command);
  }

  /**
   * @param behind the daemons that it waits for
   */
  public static Finding ofRotation(List<String> behind) {
    return new Finding(
        Finding.Severity.INFO,
        FindingCode.AUTHORITY_ROTATING,
        "The certificate authority is being replaced"
            + (behind.isEmpty() ? "." : ": waiting for " + behind.getFirst() + "."),
        "The old one stays valid until every daemon has followed. Start or delete unreachable"
            + " nodes. To wait for the end:",
        "ashlar cluster rotate-ca");
  }
}
