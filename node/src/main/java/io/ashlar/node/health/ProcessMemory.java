package io.ashlar.node.health;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** What the kernel reports about the memory of this process and its machine. */
public final class ProcessMemory {
  private ProcessMemory() {}

  public static long machineBytes() {
    return kibibyteField("/proc/meminfo", "MemTotal");
  }

  /** Of the process's control group; {@code Long.MAX_VALUE} for none. */
  public static long limitBytes() {
    String group = match("/proc/self/cgroup", "0::(.*)").orElse("");
    return match("/sys/fs/cgroup" + group + "/memory.max", "([0-9]{1,18})")
        .or(() -> match("/sys/fs/cgroup/memory/memory.limit_in_bytes", "([0-9]{1,18})"))
        .map(Long::valueOf)
        .orElse(Long.MAX_VALUE);
  }

  /** How much more the process and its children can use now. */
  public static long spareBytes() {
    return Math.min(
        kibibyteField("/proc/meminfo", "MemAvailable"),
        limitBytes() - kibibyteField("/proc/self/status", "VmRSS"));
  }

  private static long kibibyteField(String file, String name) {
    return match(file, name + ":\\s*([0-9]+) kB").map(Long::valueOf).orElse(0L) * 1024;
  }

  private static Optional<String> match(String file, String line) {
    try {
      Matcher found =
          Pattern.compile("(?m)^" + line + "$").matcher(Files.readString(Path.of(file)));
      return found.find() ? Optional.of(found.group(1)) : Optional.empty();
    } catch (IOException absent) {
      return Optional.empty();
    }
  }
}
