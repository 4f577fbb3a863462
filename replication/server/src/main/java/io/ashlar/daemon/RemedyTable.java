package io.ashlar.daemon;

import java.nio.file.FileSystemException;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Adds the remedy to an error. The JDK, Netty and our system calls have no errno in common, so
 * errors are recognized by their strerror(3) text or exception name. Immutable.
 */
public final class RemedyTable {
  /**
   * @param symptoms a regular expression, searched in the failure and its causes
   */
  public record Remedy(String symptoms, String advice) {}

  private static final List<Remedy> COMMON =
      List.of(
          new Remedy(
              "already in use|another process answers",
              "Stop the process that listens there (see ss -lp), or configure another address"),
          new Remedy(
              "assign requested address|Unresolved|UnknownHost",
              "Set the listen flags to an address of this machine"),
          new Remedy("Read-only file system", "Mount it read-write, or choose a writable path"),
          new Remedy(
              "NoSuchFile|No such (file|device)",
              "Correct the path, or attach or mount what belongs there"),
          new Remedy(
              "FileAlreadyExists|(Not|Is) a directory",
              "Correct the path, or move away what is in its place"),
          new Remedy(
              "Input/output error|errno 5\\b",
              "Check the kernel log (dmesg), and reconnect or replace the disk"));

  private final List<Remedy> remedies;

  /** The first match wins, and a daemon's own remedies precede the common ones. */
  public RemedyTable(Remedy... own) {
    remedies = Stream.concat(Stream.of(own), COMMON.stream()).toList();
  }

  /** The failure's message, followed by the remedy if one is known. */
  public String explain(Throwable failure) {
    // The message of a FileSystemException is often only a path.
    boolean bare = failure.getMessage() == null || failure instanceof FileSystemException;
    String problem = bare ? failure.toString() : failure.getMessage();
    StringBuilder causes = new StringBuilder();
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      causes.append(cause).append('\n');
    }
    return remedies.stream()
        .filter(remedy -> Pattern.compile(remedy.symptoms).matcher(causes).find())
        .findFirst()
        .map(remedy -> problem + ". " + remedy.advice)
        .orElse(problem);
  }
}
