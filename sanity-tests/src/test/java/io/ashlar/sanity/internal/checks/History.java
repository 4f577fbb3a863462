package io.ashlar.sanity.internal.checks;

import io.ashlar.sanity.internal.checks.Check.Need;
import io.ashlar.sanity.internal.checks.Check.Sharing;
import io.ashlar.sanity.internal.checks.Check.Tier;
import io.ashlar.sanity.internal.checks.Definition.Counts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** This machine's passes, in the cache directory. Concurrent runs append to the same file. */
final class History {
  /** Check, counts, seconds or "-", time and commit. */
  private static final Pattern LINE = Pattern.compile("(\\S+) (\\w+) ([0-9]{1,9}|-) (\\S+) (\\S+)");

  private final Path file;
  private final Map<String, Long> durations = new HashMap<>();
  private final Map<String, String> passes = new HashMap<>();
  private final Map<String, String> commits = new HashMap<>();

  History(Workspace workspace) throws IOException {
    String home = workspace.variable("HOME", System.getProperty("user.home"));
    String caches = workspace.variable("XDG_CACHE_HOME", home + "/.cache");
    file =
        workspace.top().resolve(workspace.variable("ASHLAR_CACHE", caches + "/ashlar"), "passes");
    for (String line : Files.exists(file) ? Files.readAllLines(file) : List.<String>of()) {
      Matcher fields = LINE.matcher(line);
      if (!fields.matches()) {
        continue;
      }
      if (!fields.group(3).equals("-")) {
        durations.put(fields.group(1) + " " + fields.group(2), Long.valueOf(fields.group(3)));
      }
      if (!fields.group(2).equals(Counts.SHORT.toString())) {
        passes.put(fields.group(1), fields.group(4));
        commits.put(fields.group(1), fields.group(5).replace("-dirty", ""));
      }
    }
  }

  /** For a check that has not been measured, and where machines must agree. */
  static long typicalSeconds(Definition check) {
    if (check.isIn(Tier.GUEST, Tier.NIGHTLY)) {
      return check.isIn(Tier.GUEST) && check.needs(Need.KUBERNETES) ? 2400 : 900;
    }
    return check.needs(Need.KUBERNETES) && !check.shares(Sharing.CLUSTER) ? 480 : 240;
  }

  long seconds(Definition check, Counts counts) {
    return durations.getOrDefault(key(check, counts), typicalSeconds(check));
  }

  /** The commit at which the check last passed, with or without uncommitted changes. */
  Optional<String> lastCommit(Definition check) {
    return Optional.ofNullable(commits.get(check.shortName()));
  }

  /** Among those without a pass, the shortest is first. */
  Comparator<Definition> oldestPassFirst() {
    return Comparator.comparing((Definition check) -> passes.getOrDefault(check.shortName(), ""))
        .thenComparingLong(check -> seconds(check, Counts.SMALL));
  }

  void record(Definition check, Counts counts, OptionalLong seconds, String commit)
      throws IOException {
    String duration = seconds.isPresent() ? Long.toString(seconds.getAsLong()) : "-";
    Files.createDirectories(file.getParent());
    Files.writeString(
        file,
        "%s %s %s %s\n".formatted(key(check, counts), duration, Instant.now(), commit),
        StandardOpenOption.CREATE,
        StandardOpenOption.APPEND);
  }

  /** Only one tier does less at short counts. */
  private static String key(Definition check, Counts counts) {
    return check.shortName()
        + " "
        + (counts == Counts.SHORT && !check.isIn(Tier.SHORT) ? Counts.SMALL : counts);
  }
}
