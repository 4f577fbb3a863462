package io.ashlar.sim;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/**
 * Runs seeds: {@code SimMain FIRST COUNT [WORKLOAD] [trace] [all] [fingerprints] [threads=N]
 * [minutes=N]}. Prints which events met which states, and how often which fault happened. Ends with
 * 1 at the first seed that fails, after printing it; with {@code all} only when all are done. With
 * {@code trace} prints what happened in each run. When the minutes are over no seed is begun any
 * more.
 */
public final class SimMain {
  private final long first;
  private final long count;

  /** Without one, the numbers are seeds, and their range selects the workload. */
  private final Optional<Workload> workload;

  private final boolean verbose;
  private final boolean goesOn;
  private final boolean printsFingerprints;
  private final long startedAt = System.nanoTime();
  private final long nanosMax;
  private final AtomicLong next;
  private final SimSummary all = new SimSummary();
  private int failures;

  private SimMain(long first, long count, List<String> options) {
    this.first = first;
    this.count = count;
    this.workload = options.stream().flatMap(it -> Workload.named(it).stream()).findFirst();
    this.verbose = options.contains("trace");
    this.goesOn = options.contains("all");
    this.printsFingerprints = count <= 3 || options.contains("fingerprints");
    long minutes = number(options, "minutes", 7 * 24 * 60);
    this.nanosMax = minutes * 60 * SimCluster.SECOND;
    this.next = new AtomicLong(first);
  }

  public static void main(String[] args) throws InterruptedException {
    if (!String.join(" ", args).matches("\\d+ \\d+( .*)?")
        || !Stream.of(args).skip(2).allMatch(SimMain::isOption)) {
      System.err.println(
          "usage: sim FIRST COUNT [WORKLOAD] [trace] [all] [fingerprints] [threads=N] [minutes=N]");
      System.err.println("workloads: " + List.of(Workload.values()));
      System.exit(2);
    }
    List<String> options = List.of(args).subList(2, args.length);
    SimMain main = new SimMain(Long.parseLong(args[0]), Long.parseLong(args[1]), options);
    List<Thread> threads = new ArrayList<>();
    for (long i = number(options, "threads", 1); i > 0; i--) {
      threads.add(Thread.ofPlatform().name("seeds-" + i).start(main::runSeeds));
    }
    for (Thread thread : threads) {
      thread.join();
    }
    main.report();
    System.exit(main.failures > 0 ? 1 : 0);
  }

  private static boolean isOption(String word) {
    return word.matches("trace|all|fingerprints|(threads|minutes)=\\d+")
        || Workload.named(word).isPresent();
  }

  /** Runs one seed for the planted-bug runner; throws on a violation. */
  static void runSeed(long seed) {
    if (Workload.of(seed).isScripted()) {
      Liveness.run(seed);
    } else {
      new SimCluster(seed, false).run();
    }
  }

  private static long number(List<String> options, String name, long otherwise) {
    return options.stream()
        .filter(option -> option.startsWith(name + "="))
        .mapToLong(option -> Long.parseLong(option.substring(name.length() + 1)))
        .findFirst()
        .orElse(otherwise);
  }

  /** On each of the threads; a run is on one of them only. */
  private void runSeeds() {
    while (System.nanoTime() - startedAt < nanosMax) {
      long number = next.getAndIncrement();
      if (number >= first + count) {
        return;
      }
      long seed = workload.isPresent() ? workload.get().seed(number) : number;
      SimCluster cluster = new SimCluster(seed, verbose);
      try {
        passed(seed, cluster, Workload.of(seed).isScripted() ? Liveness.run(seed) : cluster.run());
      } catch (SimFailure e) {
        failed(number, cluster, e);
      } catch (RuntimeException
          | Error e) { // it would end only this thread, and the run would pass
        failed(number, cluster, new SimFailure("seed " + seed + ": " + e, e));
      }
    }
  }

  private synchronized void passed(long seed, SimCluster cluster, SimSummary summary) {
    all.add(summary);
    if (printsFingerprints) {
      System.out.printf("seed %d fingerprint %016x%n", seed, cluster.fingerprint());
    }
    if (all.seeds % 1000 == 0) {
      System.out.println(all.seeds + " seeds have passed");
    }
  }

  /** Nobody else gets a word in if it ends here. */
  private synchronized void failed(long number, SimCluster cluster, SimFailure failure) {
    failures++;
    if (!goesOn) {
      System.out.println(cluster.trace());
    }
    System.out.println("FAILED after " + (number - first + 1) + " seeds: " + failure.getMessage());
    if (verbose) {
      failure.printStackTrace(System.out);
    }
    if (!goesOn) {
      System.exit(1);
    }
  }

  private void report() {
    double seconds = (System.nanoTime() - startedAt) / 1e9;
    System.out.println(all.coverage);
    System.out.println(all);
    System.out.printf(
        "passed %d seeds, %.1f seeds/s, %.2f simulated hours per minute%n",
        all.seeds, all.seeds / seconds, all.virtualNanos / 3.6e12 / seconds * 60);
  }
}
