package io.ashlar.controller.sim;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxy;
import ch.qos.logback.core.AppenderBase;
import io.ashlar.controller.internal.ports.Periodic;
import io.ashlar.controller.reconcile.ReconcileLoop;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.store.ClusterStore;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * {@code FIRST_SEED COUNT [mixed|drills|clones|classes|network] [trace] [threads=N]}; run by {@code
 * deploy/dev/cluster-sim}.
 */
public final class ClusterSimMain {
  private static final ThreadLocal<World> RUNNING = new ThreadLocal<>();

  private ClusterSimMain() {}

  public static void main(String[] args) throws InterruptedException {
    List<String> words = List.of(args);
    long first = Long.parseLong(args[0]);
    long end = first + Long.parseLong(args[1]);
    int threads =
        words.stream()
            .filter(it -> it.startsWith("threads="))
            .mapToInt(it -> Integer.parseInt(it.substring(8)))
            .findFirst()
            .orElse(1);
    captureLog(words.contains("trace"));
    Map<String, Long> totals = new ConcurrentSkipListMap<>();
    AtomicLong next = new AtomicLong(first);
    AtomicLong passed = new AtomicLong();
    Runnable worker =
        () -> {
          for (long seed = next.getAndIncrement(); seed < end; seed = next.getAndIncrement()) {
            try {
              run(seed, words)
                  .counters
                  .forEach((name, count) -> totals.merge(name, count, Long::sum));
              if (passed.incrementAndGet() % 100 == 0) {
                System.out.println("... " + passed.get() + " seeds have passed");
              }
            } catch (AssertionError | RuntimeException failed) {

              System.out.println("FAILED seed " + seed + ": " + failed);
              if (!(failed instanceof Violation)) {
                failed.printStackTrace(System.out);
              }
            }
          }
        };
    for (Thread thread :
        Stream.generate(() -> Thread.ofPlatform().start(worker)).limit(threads).toList()) {
      thread.join();
    }
    System.out.println(
        totals.entrySet().stream().map(Object::toString).collect(Collectors.joining(" ")));
    long failures = end - first - passed.get();
    System.out.printf("passed %d seeds, failed %d%n", passed.get(), failures);
    System.exit(failures == 0 ? 0 : 1);
  }

  /** The entry point for planted bugs. */
  static void runSeed(long seed) {
    captureLog(false);
    run(seed);
  }

  static void runClonesSeed(long seed) {
    captureLog(false);
    runClones(seed);
  }

  static void runMixedSeed(long seed) {
    captureLog(false);
    runMixed(seed);
  }

  static World run(long seed) {
    ClusterRun run = new ClusterRun(seed);
    return run(run.world, run::run);
  }

  static World runClasses(long seed) {
    ClusterRun run = new ClusterRun(seed, /* withClasses= */ true);
    return run(run.world, run::run);
  }

  private static World run(long seed, List<String> words) {
    if (words.contains("mixed")) {
      return runMixed(seed);
    }
    if (words.contains("network")) {
      return runNetwork(seed);
    }
    if (words.contains("migrations")) {
      return runMigrations(seed);
    }
    if (words.contains("classes")) {
      return runClasses(seed);
    }
    if (words.contains("clones")) {
      return runClones(seed);
    }
    return words.contains("drills") ? runDrills(seed) : run(seed);
  }

  static World runMixed(long seed) {
    MixedRun run = new MixedRun(seed);
    return run(run.east.world, run::run);
  }

  static World runNetwork(long seed) {
    NetworkRun run = new NetworkRun(seed);
    return run(run.world, run::run);
  }

  static World runMigrations(long seed) {
    MigrationRun run = new MigrationRun(seed);
    return run(run.world, run::run);
  }

  static World runDrills(long seed) {
    DrillRun run = new DrillRun(seed);
    return run(run.world, run::run);
  }

  static World runClones(long seed) {
    CloneRun run = new CloneRun(seed);
    return run(run.world, run::run);
  }

  private static World run(World world, Runnable scenario) {
    RUNNING.set(world);
    try {
      scenario.run();
    } finally {
      RUNNING.remove();
    }
    return world;
  }

  /** Reconcilers log and retry their exceptions, so the log is where a defect shows. */
  static void captureLog(boolean trace) {
    LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
    ch.qos.logback.classic.Logger root = context.getLogger(Logger.ROOT_LOGGER_NAME);
    root.detachAndStopAllAppenders();
    root.setLevel(trace ? Level.INFO : Level.OFF);
    Stream.of(Periodic.class, ReconcileLoop.class)
        .forEach(type -> context.getLogger(type).setLevel(Level.DEBUG));
    AppenderBase<ILoggingEvent> appender =
        new AppenderBase<>() {
          @Override
          protected void append(ILoggingEvent event) {
            if (event.getThrowableProxy() instanceof ThrowableProxy proxy) {
              requireExpected(proxy.getThrowable());
            } else if (trace) {
              System.out.printf(
                  "%s %s%n", RUNNING.get().loop.since(0), event.getFormattedMessage());
            }
          }
        };
    appender.start();
    root.addAppender(appender);
  }

  private static void requireExpected(Throwable failure) {
    if (!(failure instanceof ClusterStore.StoreException || failure instanceof RefusedException)) {
      throw new AssertionError("a reconciler failed: " + failure, failure);
    }
  }
}
