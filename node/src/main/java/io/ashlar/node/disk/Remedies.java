package io.ashlar.node.disk;

import java.nio.file.FileSystemException;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Adds the remedy to an operating system error. The JDK, Netty and our system calls have no errno
 * in common, so errors are recognized by their strerror(3) text or exception name. Stateless.
 */
public final class Remedies {
  private record Remedy(String symptoms, String advice) {}

  private static final List<Remedy> KNOWN =
      List.of(
          new Remedy(
              "device holder",
              "Start \"ashlar device-holder\" on this node, or correct --holder-socket"),
          new Remedy(
              "already in use|another process answers",
              "Stop the process that listens there (see ss -lp), or configure another address"),
          new Remedy(
              "assign requested address|Unresolved|UnknownHost",
              "Set the listen flags to an address of this machine"),
          new Remedy(
              "No space left|quota exceeded|File too large",
              "Free space on that file system, or choose a smaller file (--disk-size,"
                  + " pool.fileSize)"),
          new Remedy("Read-only file system", "Mount it read-write, or choose a writable path"),
          new Remedy(
              "AccessDenied|Permission denied|not permitted",
              "Run the node daemon as root, and its container as privileged"),
          new Remedy(
              "fallocate .*not supported", "Put the pool file on ext4 or XFS, or use a device"),
          new Remedy(
              "NoSuchFile|No such (file|device)",
              "Correct the path, or attach or mount what belongs there"),
          new Remedy(
              "FileAlreadyExists|(Not|Is) a directory",
              "Correct the path, or move away what is in its place"),
          new Remedy(
              "Input/output error|errno 5\\b",
              "Check the kernel log (dmesg), and reconnect or replace the disk"),
          new Remedy(
              "CertificateException", "Pass the ca.crt from \"ashlar node token\" as --tls-ca"));

  private Remedies() {}

  /** The failure's message, followed by the remedy if one is known. */
  public static String explain(Throwable failure) {
    // The message of a FileSystemException is often only a path.
    boolean bare = failure.getMessage() == null || failure instanceof FileSystemException;
    String problem = bare ? failure.toString() : failure.getMessage();
    StringBuilder causes = new StringBuilder();
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      causes.append(cause).append('\n');
    }
    return KNOWN.stream()
        .filter(remedy -> Pattern.compile(remedy.symptoms).matcher(causes).find())
        .findFirst()
        .map(remedy -> problem + ". " + remedy.advice)
        .orElse(problem);
  }
}
