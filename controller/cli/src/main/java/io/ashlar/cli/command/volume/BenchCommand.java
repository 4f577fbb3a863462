package io.ashlar.cli.command.volume;

import static io.ashlar.model.Invariants.require;

import io.ashlar.cli.bench.BenchProgress;
import io.ashlar.cli.bench.BenchResult;
import io.ashlar.cli.bench.BenchRun;
import io.ashlar.cli.bench.BenchSpec;
import io.ashlar.cli.bench.JobRun;
import io.ashlar.cli.claim.RemoteObjects;
import io.ashlar.cli.client.Api;
import io.ashlar.cli.client.binding.Document;
import io.ashlar.cli.client.generated.Operations;
import io.ashlar.cli.command.Verb;
import io.ashlar.cli.command.VolumeParameters;
import io.ashlar.cli.support.Failure;
import io.ashlar.cli.view.ProgressLine;
import io.ashlar.cli.view.Tables;
import io.ashlar.cli.view.Terminal;
import io.ashlar.model.ByteSizes;
import io.ashlar.model.ParameterType;
import io.ashlar.model.VolumeParameter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ashlar bench}. */
@Command(
    name = "bench",
    mixinStandardHelpOptions = true,
    description = {
      "Measures IOPS, throughput and latency on a scratch volume, and names the bottleneck.",
      "The load competes with other volumes. On Kubernetes it runs in a pod; otherwise run this as"
          + " root on a node. The volume is deleted afterwards.",
      "Example: kubectl ashlar bench --storage-class fast",
      "Example: ashlar bench disk-class=nvme replicas=2"
    })
public final class BenchCommand extends Verb {
  /** A diagnosis observes two seconds of a workload. */
  private static final int SECONDS_MIN = 4;

  private static final long REMOVAL_SECONDS = 60;

  @Option(
      names = "--storage-class",
      paramLabel = "NAME",
      description = "On Kubernetes, the class to measure. Default: ashlar.")
  private String storageClass = "";

  @Option(
      names = "--node",
      paramLabel = "NAME",
      description = "On Kubernetes, where the load runs. Default: the scheduler's choice.")
  private String node = "";

  @Option(
      names = "--size",
      paramLabel = "SIZE",
      description = "Of the volume, which is filled first: 16M to 1T. Default: ${DEFAULT-VALUE}.")
  private String size = "1G";

  @Option(
      names = "--seconds",
      paramLabel = "COUNT",
      description = "Of each of the six workloads: 4 to 600. Default: ${DEFAULT-VALUE}.")
  private int seconds = 10;

  @Mixin private LocalNode local;

  @Parameters(
      paramLabel = "KEY=VALUE",
      description = "StorageClass parameters; the prefix ashlar.io/ is optional.")
  private Map<String, String> parameters = new TreeMap<>();

  @Override
  protected void run(Api api) throws Failure, InterruptedException {
    BenchRun run = plan(api);
    CountDownLatch removed = holdExit();
    try {
      run.start();
      List<BenchResult> results = watch(api, run);
      print(Document.listOfRecords(results), text(results));
    } catch (InterruptedException interrupted) {
      notes().println("Interrupted; removing the scratch volume.");
    } finally {
      try {
        remove(api, run);
      } finally {
        removed.countDown();
      }
    }
  }

  private BenchRun plan(Api api) {
    long bytes = ByteSizes.parse(size);
    require(
        bytes >= 16 << 20 && bytes <= 1L << 40, "invalid --size '%s': expected 16M to 1T", size);
    require(
        seconds >= SECONDS_MIN && seconds <= 600,
        "invalid --seconds %s: expected 4 to 600",
        seconds);
    require(
        api.kubernetes().isPresent() || (storageClass + node).isEmpty(),
        "--storage-class and --node need 'kubectl ashlar'; on a node, give parameters such as"
            + " disk-class=fast");
    Map<String, String> qualified = VolumeParameters.qualified(parameters);
    qualified.forEach(BenchCommand::requireValid);
    BenchSpec spec =
        new BenchSpec(
            "ashlar-bench-" + UUID.randomUUID().toString().substring(0, 8),
            storageClass.isEmpty() ? "ashlar" : storageClass,
            node,
            bytes,
            Duration.ofSeconds(seconds),
            qualified);
    return api.kubernetes()
        .<BenchRun>map(it -> new JobRun(new RemoteObjects(it), it.namespace(), spec))
        .orElseGet(() -> new LocalBenchRun(api, local, timeout(), spec));
  }

  /** A claim with an invalid label would only stay pending. */
  private static void requireValid(String key, String value) {
    Optional<VolumeParameter> known = VolumeParameter.find(key);
    require(
        known.isPresent(),
        "unknown parameter '%s'; did you mean %s?",
        key,
        VolumeParameter.nearest(key).text());
    ParameterType type = known.orElseThrow().type();
    require(
        type.canonical(value).isPresent(),
        "invalid %s '%s': expected %s",
        key,
        value,
        type.expected());
  }

  /** Turns a signal into an interrupt of this thread, and delays the exit until the latch opens. */
  private static CountDownLatch holdExit() {
    CountDownLatch removed = new CountDownLatch(1);
    Thread command = Thread.currentThread();
    Runnable hook =
        () -> {
          try {
            if (removed.getCount() > 0) {
              command.interrupt();
              var _ = removed.await(REMOVAL_SECONDS, TimeUnit.SECONDS);
            }
          } catch (InterruptedException ending) {
            Thread.currentThread().interrupt();
          }
        };
    Runtime.getRuntime().addShutdownHook(new Thread(hook));
    return removed;
  }

  private void remove(Api api, BenchRun run) throws InterruptedException {
    out().flush();
    api.restartTimeout(timeout());
    try {
      run.remove();
    } catch (Failure failed) {
      notes()
          .printf(
              "The scratch volume may remain: %s%n%s%n", failed.getMessage(), run.manualRemoval());
    }
  }

  private List<BenchResult> watch(Api api, BenchRun run) throws Failure, InterruptedException {
    Map<String, String> bottlenecks = new HashMap<>();
    Set<String> seen = new HashSet<>();
    long deadline = 0;
    BenchProgress now = run.poll();
    try (ProgressLine line = new ProgressLine(notes())) {
      while (now.phase() != BenchProgress.Phase.FINISHED) {
        line.show(now.activity());
        if (seen.add(now.activity())) {
          deadline = System.nanoTime() + timeout().plusSeconds(seconds).toNanos();
          bottlenecks.put(now.activity(), diagnose(api, run, now));
        } else if (System.nanoTime() - deadline > 0) {
          throw BenchRun.failure("no progress within --timeout: " + now.activity());
        }
        Thread.sleep(300);
        now = run.poll();
      }
    }
    return now.results().stream()
        .map(it -> it.withBottleneck(bottlenecks.getOrDefault(it.workload(), "")))
        .toList();
  }

  /** Empty unless the whole observation fell within this workload. */
  private static String diagnose(Api api, BenchRun run, BenchProgress during)
      throws InterruptedException {
    if (during.phase() != BenchProgress.Phase.MEASURING) {
      return "";
    }
    try {
      String summary = api.call(Operations.diagnoseVolume(run.volume())).summary();
      return run.poll().equals(during) ? summary : "";
    } catch (Failure failed) {
      return "No diagnosis: " + failed.getMessage();
    }
  }

  private static String text(List<BenchResult> results) {
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("WORKLOAD", "IOPS", "THROUGHPUT", "P50", "P99"));
    StringBuilder bottlenecks = new StringBuilder("\n");
    for (BenchResult it : results) {
      rows.add(
          List.of(
              it.workload(),
              Long.toString(it.iops()),
              ByteSizes.text(it.bytesPerSecond()) + "/s",
              millis(it.p50Micros()),
              millis(it.p99Micros())));
      if (!it.bottleneck().isEmpty()) {
        bottlenecks.append(Terminal.printable(it.workload() + ": " + it.bottleneck())).append('\n');
      }
    }
    return Tables.aligned(rows) + bottlenecks;
  }

  private static String millis(long micros) {
    return String.format(Locale.ROOT, "%.2f ms", micros / 1e3);
  }
}
