package io.ashlar.node.mount;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Grows a mounted XFS. At first the new size is only in the log, and older kernels cannot replay a
 * log that uses space beyond the superblock's size. A failover or a snapshot at that time would
 * leave a file system that they do not mount, so the superblock is written at once.
 */
final class XfsGrowth {
  private static final Logger log = LoggerFactory.getLogger(XfsGrowth.class);

  /** Only labels that xfs_io reads back as one word, and not as an option. */
  private static final Pattern LABEL = Pattern.compile("label = \"((?:\\w[\\w.:/-]*)?)\"\\s*");

  private XfsGrowth() {}

  static void grow(Path mountPoint, Duration limit) throws IOException {
    String report =
        ChildProcess.require(limit, List.of("xfs_growfs", mountPoint.toString())).output();
    if (report.contains("data blocks changed")) {
      try {
        writeSuperblock(mountPoint, limit);
      } catch (IOException failed) { // the kernel writes it by itself before long
        log.warn(
            "event=xfs_superblock_not_written path={} reason=\"{}\"",
            mountPoint,
            failed.getMessage());
      }
    }
  }

  /** Setting the label does that. So would a freeze, but it would outlast a killed daemon. */
  private static void writeSuperblock(Path mountPoint, Duration limit) throws IOException {
    Matcher label = LABEL.matcher(xfsIo("label", mountPoint, limit));
    if (!label.matches()) {
      throw new IOException("the file system's label has unusual characters");
    }
    var _ =
        xfsIo(
            label.group(1).isEmpty() ? "label -c" : "label -s " + label.group(1),
            mountPoint,
            limit);
  }

  private static String xfsIo(String command, Path mountPoint, Duration limit) throws IOException {
    return ChildProcess.require(limit, List.of("xfs_io", "-c", command, mountPoint.toString()))
        .output();
  }
}
