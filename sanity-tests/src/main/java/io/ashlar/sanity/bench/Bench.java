package io.ashlar.sanity.bench;

import static io.ashlar.sanity.cluster.Report.line;
import static io.ashlar.sanity.cluster.Report.say;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ashlar.sanity.cluster.Commands;
import io.ashlar.sanity.cluster.CpuTime;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Measures every workload on every target, round by round, and prints the medians. */
final class Bench {
  private static final long FILL_SECONDS = 300;
  private static final long SPARE_SECONDS = 60;
  private static final int WARM_UP_SECONDS = 60;
  private static final int MEBIBYTE = 1 << 20;

  private final List<Target> targets;
  private final long sizeBytes;
  private static final ObjectMapper JSON = new ObjectMapper();

  /** The first target is what the others are compared with. */
  Bench(List<Target> targets, long sizeBytes) {
    this.targets = targets;
    this.sizeBytes = sizeBytes;
  }

  /** Writes every block of every target, so that none is measured on holes. */
  void fill() throws IOException, InterruptedException {
    fill(1);
  }

  /**
   * @param times so often that a log has been all over its disk: where that is a file, the first
   *     write to a place costs the file system more than the write itself
   */
  void fill(int times) throws IOException, InterruptedException {
    for (Target target : targets) {
      List<String> command = new ArrayList<>(target.prefix());
      command.addAll(List.of("fio", "--name=fill", "--direct=1"));
      command.addAll(target.engine());
      command.addAll(
          List.of("--rw=write", "--bs=1m", "--iodepth=4", "--size=" + sizeBytes, "--end_fsync=1"));
      command.add("--loops=" + times);
      var _ = Commands.run(FILL_SECONDS, command);
    }
  }

  void run(List<Workload> workloads, int rounds, int seconds)
      throws IOException, InterruptedException {
    for (Workload workload : workloads) {
      if (rounds > 1) {
        warmUp(workload);
      }
      Map<Target, List<Sample>> samples = new LinkedHashMap<>();
      // A short look, of one round, has no time to wait for a better moment.
      Patience patience = new Patience((long) (rounds - 1) * targets.size() * seconds);
      for (int round = 0; round < rounds; round++) {
        for (Target target : targets) {
          samples
              .computeIfAbsent(target, it -> new ArrayList<>())
              .add(patience.measure(() -> measure(workload, target, seconds)));
        }
      }
      say(
          line(
              "%s, median of %d x %d s, at most %.0f %% of CPU time stolen: speed, ratio to the"
                  + " first, latency p50 / p99 / p99.9 us, CPU us/op",
              workload.title(), rounds, seconds, 100 * patience.worst()));
      double first = Sample.median(samples.get(targets.getFirst())).operations();
      samples.forEach(
          (target, all) -> say(row(workload, target.name(), Sample.median(all), first)));
    }
  }

  /**
   * Users' daemons have run for days, and all that the JVM compiles while they run is compiled; on
   * two cores that takes a minute of each kind of request. Right before each workload, since the
   * one before has left something too: a log full of single blocks, say.
   */
  private void warmUp(Workload workload) throws IOException, InterruptedException {
    List<Target> compiling = new ArrayList<>();
    for (Target target : targets) {
      if (target.compiles()) {
        compiling.add(target);
      }
    }
    for (Target target : compiling) {
      var _ = measure(workload, target, WARM_UP_SECONDS / compiling.size());
    }
  }

  private Sample measure(Workload workload, Target target, int seconds)
      throws IOException, InterruptedException {
    return measure(workload, target, sizeBytes, seconds, List.of());
  }

  /** Whoever flushes next would wait for what the one before has left in the disk's cache. */
  static void settle() throws IOException, InterruptedException {
    var _ = Commands.run(SPARE_SECONDS, List.of("sync"));
  }

  /** Runs fio once; {@code options} override those of the workload. */
  static Sample measure(
      Workload workload, Target target, long sizeBytes, int seconds, List<String> options)
      throws IOException, InterruptedException {
    settle();
    return measureAtOnce(workload, target, sizeBytes, seconds, options);
  }

  /** Without {@link #settle}, which would wait for a load beside it. */
  static Sample measureAtOnce(
      Workload workload, Target target, long sizeBytes, int seconds, List<String> options)
      throws IOException, InterruptedException {
    List<String> command = workload.command(target, sizeBytes, seconds);
    command.addAll(options);
    double before = CpuTime.secondsOf(target.servers());
    String output = Commands.run(seconds + SPARE_SECONDS, command);
    double cpu = CpuTime.secondsOf(target.servers()) - before;
    JsonNode jobs = JSON.readTree(output.substring(output.indexOf('{'))).path("jobs");
    return Sample.of(jobs.path(0), workload, cpu);
  }

  private static String row(Workload workload, String name, Sample median, double first) {
    double speed = median.operations();
    String figure =
        workload.blockBytes() < MEBIBYTE
            ? line("%7.0f IOPS ", speed)
            : line("%7.0f MiB/s", speed * workload.blockBytes() / MEBIBYTE);
    return line(
        "  %-26s %s %6.2f %8.0f %8.0f %8.0f %8.1f",
        name,
        figure,
        speed / first,
        median.p50Micros(),
        median.p99Micros(),
        median.p999Micros(),
        median.cpuMicros());
  }
}
