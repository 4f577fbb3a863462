package io.ashlar.sanity.checks;

import io.ashlar.sanity.checks.Definition.Counts;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;

/** Reports and records the outcome of each check. */
final class Results {
  private record Run(long seconds, OptionalLong cpuSeconds) {}

  private final PrintStream out;
  private final String commit;
  private final long started = System.nanoTime();
  private final Map<Definition, List<Run>> runs = new HashMap<>();
  private final List<String> trailers = new ArrayList<>();
  private final Set<Definition> failed = new LinkedHashSet<>();
  private final List<Definition> skipped = new ArrayList<>();
  private final List<Job> failedJobs = new ArrayList<>();
  private int passed;

  Results(PrintStream out, String commit) {
    this.out = out;
    this.commit = commit;
  }

  Duration elapsed() {
    return Duration.ofNanos(System.nanoTime() - started);
  }

  void skip(Definition check, String reason) {
    skipped.add(check);
    out.println("SKIP " + check.name() + ": " + reason);
  }

  /**
   * @param yielded whether it ran at a lower priority than others, so that its duration means
   *     nothing
   */
  void runEnded(Definition check, Counts counts, Job job, boolean yielded) throws IOException {
    if (!job.succeeded()) {
      failed.add(check);
      failedJobs.add(job);
    }
    List<Run> ended = runs.computeIfAbsent(check, _ -> new ArrayList<>());
    ended.add(new Run(job.seconds(), job.cpuSeconds()));
    if (ended.size() < check.runs().size()) {
      return;
    }
    long seconds = ended.stream().mapToLong(Run::seconds).sum();
    out.printf("%s %s %d s%n", failed.contains(check) ? "FAIL" : "PASS", check.name(), seconds);
    if (!failed.contains(check)) {
      passed++;
      OptionalLong cpuSeconds =
          check.needs(Check.Need.KUBERNETES) // whose pods are in other cgroups
                  || ended.stream().anyMatch(it -> it.cpuSeconds.isEmpty())
              ? OptionalLong.empty()
              : OptionalLong.of(ended.stream().mapToLong(it -> it.cpuSeconds.getAsLong()).sum());
      trailers.add(
          History.trailer(
              check,
              counts,
              yielded ? OptionalLong.empty() : OptionalLong.of(seconds),
              cpuSeconds,
              commit));
    }
  }

  void showTrailers() {
    if (!trailers.isEmpty()) {
      out.println("To record the passes, end the next commit's message with:");
      trailers.forEach(out::println);
    }
  }

  void showFailure(Job job) throws IOException {
    out.println("== " + job.name + " failed. " + job.log + " ends with:");
    job.tail(100, 400).forEach(out::println);
  }

  /** Repeats the failures, since a long log is often shown only by its end. Returns success. */
  boolean summarize(int selected) throws IOException {
    for (Job job : failedJobs) {
      showFailure(job);
    }
    for (Job job : failedJobs) {
      job.failedTests(400).stream().limit(15).forEach(out::println);
    }
    Duration total = elapsed();
    out.printf("total %d min %d s%n", total.toMinutes(), total.toSecondsPart());
    String summary = passed + " passed, " + failed.size() + " failed";
    if (!failed.isEmpty()) {
      summary += ": " + Definition.names(failed);
    }
    if (!skipped.isEmpty()) {
      out.println(skipped.size() + " skipped: " + Definition.names(skipped));
      summary += ", " + skipped.size() + " skipped";
    }
    out.println(summary);
    return passed + skipped.size() == selected;
  }
}
