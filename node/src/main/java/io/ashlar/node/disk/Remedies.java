package io.ashlar.node.disk;

import io.ashlar.daemon.RemedyTable;
import io.ashlar.daemon.RemedyTable.Remedy;

/** Remedies for the operating system errors of a node's daemons. Stateless. */
public final class Remedies {
  private static final RemedyTable TABLE =
      new RemedyTable(
          new Remedy(
              "device holder",
              "Start \"ashlar device-holder\" on this node, or correct --holder-socket"),
          new Remedy(
              "No space left|quota exceeded|File too large",
              "Free space on that file system, or choose a smaller file (--disk-size,"
                  + " pool.fileSize)"),
          new Remedy(
              "AccessDenied|Permission denied|not permitted",
              "Run the daemon as root, and its container as privileged"),
          new Remedy(
              "fallocate .*not supported", "Put the pool file on ext4 or XFS, or use a device"),
          new Remedy(
              "CertificateException", "Pass the ca.crt from \"ashlar node token\" as --tls-ca"));

  private Remedies() {}

  /** The failure's message, followed by the remedy if one is known. */
  public static String explain(Throwable failure) {
    return TABLE.explain(failure);
  }
}
