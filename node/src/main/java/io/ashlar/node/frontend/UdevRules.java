package io.ashlar.node.frontend;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the host's udev away from the content of volumes. udev rereads its rules by itself. Volumes
 * work without them, so a failure is only logged. Blocking.
 *
 * @param udevDir the host's /run/udev; nothing is written if it does not exist
 */
public record UdevRules(Path udevDir) {
  public static final UdevRules HOST = new UdevRules(Path.of("/run/udev"));

  private static final Logger LOG = LoggerFactory.getLogger(UdevRules.class);
  private static final String RULES = "59-ashlar.rules";

  private interface Change {
    void in(Path rulesDir) throws IOException;
  }

  public void install() {
    change(rulesDir -> {
      Path partial = rulesDir.resolve(RULES + ".partial");
      try (InputStream rules = UdevRules.class.getResourceAsStream(RULES)) {
        Files.write(partial, rules.readAllBytes());
      }
      Files.move(partial, rulesDir.resolve(RULES), StandardCopyOption.ATOMIC_MOVE);
    });
  }

  /** Marks a ublk disk as a volume, which sysfs does not tell. Call it before the disk appears. */
  public void mark(String disk) {
    change(rulesDir -> Files.writeString(rulesDir.resolve("ashlar-" + disk), ""));
  }

  public void unmark(String disk) {
    change(rulesDir -> Files.deleteIfExists(rulesDir.resolve("ashlar-" + disk)));
  }

  private void change(Change change) {
    try {
      if (Files.isDirectory(udevDir)) {
        change.in(Files.createDirectories(udevDir.resolve("rules.d")));
      }
    } catch (IOException failed) {
      LOG.warn(
          "event=udev_rules_not_written reason=\"{}\": the host may activate LVM or RAID inside raw"
              + " block volumes",
          failed.toString());
    }
  }
}
