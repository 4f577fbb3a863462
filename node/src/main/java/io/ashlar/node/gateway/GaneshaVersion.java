package io.ashlar.node.gateway;

import io.ashlar.node.mount.ChildProcess;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The installed Ganesha's release.
 *
 * @param major 0 if unknown
 */
record GaneshaVersion(int major) {
  private static final Pattern RELEASE = Pattern.compile("Release = V?(\\d{1,4})\\b");
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  /** Blocking. */
  static GaneshaVersion installed() throws IOException {
    return parse(ChildProcess.run(TIMEOUT, List.of("ganesha.nfsd", "-v")).output());
  }

  /**
   * @throws IOException if it is too old: version 3 cannot be told the server owner or the place of
   *     its recovery records, so a failover would silently lose locks
   */
  static GaneshaVersion parse(String output) throws IOException {
    Matcher release = RELEASE.matcher(output);
    int major = release.find() ? Integer.parseInt(release.group(1)) : 0;
    if (major > 0 && major < 4) {
      throw new IOException(
          "NFS-Ganesha %s cannot keep locks through a failover: install version 4 or newer"
              .formatted(major));
    }
    return new GaneshaVersion(major);
  }

  /**
   * That needs CAP_SYS_RESOURCE, which the server does not get, and its failure is fatal by
   * default.
   */
  boolean setsIoFlusher() {
    return major == 0 || major >= 6;
  }
}
