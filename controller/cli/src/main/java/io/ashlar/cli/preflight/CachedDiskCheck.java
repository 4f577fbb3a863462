package io.ashlar.cli.preflight;

import static io.ashlar.sysfs.Sysfs.attribute;
import static io.ashlar.sysfs.Sysfs.entries;

import io.ashlar.sysfs.DeviceStack;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Names each cached device, which the pool should get instead of the disks beneath it. */
final class CachedDiskCheck {
  private static final String NAME = "cached disk";

  private CachedDiskCheck() {}

  static List<Check> run(Path sysBlock) {
    List<Check> checks = new ArrayList<>();
    try {
      for (Path entry : entries(sysBlock)) {
        DeviceStack device = new DeviceStack(entry);
        if (device.isCached() && !device.isPart()) {
          checks.add(check(device));
        }
      }
    } catch (IOException unreadable) {
      checks.add(
          Check.advised(
              HostChecks.HOST, NAME, false, "cannot read " + unreadable.getMessage(), ""));
    }
    return checks;
  }

  private static Check check(DeviceStack device) throws IOException {
    Path entry = device.entry();
    String path =
        device.isBcache() ? device.name() : "mapper/" + attribute(entry.resolve("dm/name"));
    boolean bypassed =
        device.isBcache()
            && (!attribute(entry.resolve("bcache/cache_mode")).contains("[writeback]")
                || !attribute(entry.resolve("bcache/sequential_cutoff")).matches("0(\\.0k)?")
                || attribute(entry.resolve("bcache/state")).equals("no cache"));
    return Check.advised(
        HostChecks.HOST,
        NAME,
        !bypassed,
        "use /dev/%s, not %s".formatted(path, String.join(" or ", device.disks())),
        "Commits would bypass this bcache. Attach its cache, and set cache_mode to writeback and"
            + " sequential_cutoff to 0.");
  }
}
