package io.ashlar.sanity.checks;

import io.ashlar.sanity.checks.Check.Need;
import io.ashlar.sanity.checks.Check.Sharing;
import io.ashlar.sanity.checks.Check.Tier;
import io.ashlar.sanity.checks.Definition.Counts;
import java.io.IOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The passes that the git log records, in trailers of the form {@code Passed: NAME[/COUNTS] SECONDS
 * COMMIT [cpu=SECONDS]}. A duration is "-" if it was not measured, and so is a commit if only the
 * duration is known.
 */
final class History {
  private static final Pattern TRAILER =
      Pattern.compile("Passed: ([^/ ]+)(/\\w+)? ([0-9]{1,9}|-) (\\S+)(?: cpu=([0-9]{1,9}))? *");

  /** Two such checks fit on two cores. */
  private static final double WAITING_CORES_MAX = 1.0;

  /**
   * @param age how many commits are newer
   */
  private record Pass(String commit, int age) {}

  private final Map<String, Long> durations = new HashMap<>();
  private final Map<String, Double> cores = new HashMap<>();
  private final Map<String, Pass> passes = new HashMap<>();

  /** Empty outside a git checkout. */
  History(Workspace workspace) throws IOException, InterruptedException {
    List<String> commits = workspace.git("rev-list", "HEAD").output().lines().toList();
    String log =
        workspace.git("log", "--reverse", "--grep=^Passed: ", "--format=%x00%H%n%B").output();
    for (String message : log.split("\0", -1)) {
      List<String> lines = message.lines().toList();
      for (String line : lines) {
        Matcher trailer = TRAILER.matcher(line);
        if (trailer.matches()) {
          add(trailer, lines.getFirst(), commits);
        }
      }
    }
  }

  private void add(Matcher trailer, String carrier, List<String> commits) {
    String name = trailer.group(1);
    String key = name + (trailer.group(2) == null ? "" : trailer.group(2));
    if (!trailer.group(3).equals("-")) {
      long seconds = Long.parseLong(trailer.group(3));
      durations.put(key, seconds);
      if (trailer.group(5) != null) {
        cores.put(key, Double.parseDouble(trailer.group(5)) / Math.max(1, seconds));
      }
    }
    String tested = trailer.group(4);
    if (!key.endsWith("/" + Counts.SHORT) && !tested.equals("-")) {
      // Uncommitted changes are in the commit with the trailer, and so is what a rebase has moved.
      String commit =
          commits.stream().filter(it -> it.startsWith(tested)).findFirst().orElse(carrier);
      Pass pass = new Pass(commit.substring(0, 8), commits.indexOf(commit));
      passes.merge(name, pass, (earlier, later) -> later.age <= earlier.age ? later : earlier);
    }
  }

  static String trailer(
      Definition check,
      Counts counts,
      OptionalLong seconds,
      OptionalLong cpuSeconds,
      String commit) {
    return "Passed: %s %s %s%s"
        .formatted(
            key(check, counts),
            seconds.isPresent() ? seconds.getAsLong() : "-",
            commit,
            cpuSeconds.isPresent() ? " cpu=" + cpuSeconds.getAsLong() : "");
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

  /** Whether the check used little CPU time when it was last measured. */
  boolean mostlyWaits(Definition check, Counts counts) {
    return cores.getOrDefault(key(check, counts), Double.MAX_VALUE) <= WAITING_CORES_MAX;
  }

  /** The commit at which the check last passed. */
  Optional<String> lastCommit(Definition check) {
    return Optional.ofNullable(passes.get(check.shortName())).map(Pass::commit);
  }

  /** Among those without a pass, the shortest is first. */
  Comparator<Definition> oldestPassFirst() {
    Pass never = new Pass("", Integer.MAX_VALUE);
    return Comparator.comparingInt(
            (Definition check) -> -passes.getOrDefault(check.shortName(), never).age)
        .thenComparingLong(check -> seconds(check, Counts.SMALL));
  }

  /** Only one tier does less at short counts. */
  private static String key(Definition check, Counts counts) {
    boolean usual = counts == Counts.SMALL || (counts == Counts.SHORT && !check.isIn(Tier.SHORT));
    return check.shortName() + (usual ? "" : "/" + counts);
  }
}
