package io.ashlar.controller.sim;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxy;
import ch.qos.logback.core.AppenderBase;
import io.ashlar.controller.metadata.ClusterStore;
import io.ashlar.controller.platform.Periodic;
import io.ashlar.controller.platform.ReconcileLoop;
import io.ashlar.controller.state.RefusedException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * {@code FIRST_SEED COUNT [PRESET[=COUNT]]... [trace] [threads=N]}; run by {@code
 * deploy/dev/cluster-sim}.
 */
public final class ClusterSimMain {
  private static final ThreadLocal<World> RUNNING = new ThreadLocal<>();

  private ClusterSimMain() {}

  public static void main(String[] args) throws InterruptedException {
    List<String> words = List.of(args);
    long first = Long.parseLong(args[0]);

    int threads =
        words.stream()
            .filter(it -> it.startsWith("threads="))
            .mapToInt(it -> Integer.parseInt(it.substring(8)))
            .findFirst()
            .orElse(1);
    captureLog(words.contains("trace"));
    List<String> presets =
        words.stream()
            .skip(2)
            .filter(it -> !it.equals("trace") && !it.startsWith("threads="))
            .toList();
    long failures = 0;
    for (String word : presets.isEmpty() ? List.of("all") : presets) {
      String[] parts = word.split("=", 2);
      failures +=
          runSeeds(
              parts[0],
              first,
              first + Long.parseLong(parts.length == 2 ? parts[1] : args[1]),
              threads);
    }
    System.exit(failures == 0 ? 0 : 1);
  }

  /** Returns how many have failed. */
  private static long runSeeds(String name, long first, long end, int threads)
      throws InterruptedException {
    Preset preset = Preset.valueOf(name.toUpperCase(Locale.ROOT));
    Map<String, Long> totals = new ConcurrentSkipListMap<>();
    AtomicLong next = new AtomicLong(first);
    AtomicLong passed = new AtomicLong();
    Runnable worker =
        () -> {
          for (long seed = next.getAndIncrement(); seed < end; seed = next.getAndIncrement()) {
            try {
              run(seed, preset)
                  .counters
                  .forEach((event, count) -> totals.merge(event, count, Long::sum));
              if (passed.incrementAndGet() % 100 == 0) {
                System.out.println("... " + passed.get() + " seeds have passed");
              }
            } catch (AssertionError | RuntimeException failed) {

              System.out.println("FAILED seed " + seed + ": " + name + ": " + failed);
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
        totals.entrySet().stream()
            .filter(it -> !Coverage.isPair(it.getKey()))
            .map(Object::toString)
            .collect(Collectors.joining(" ", name + ": ", "")));
    if (totals.containsKey("applications")) {
      System.out.println(Coverage.report(totals.keySet()));
    }
    long failures = end - first - passed.get();
    System.out.printf("passed %d seeds, failed %d%n", passed.get(), failures);
    return failures;
  }

  /** The entry point for planted bugs. */
  static void runSeed(long seed) {
    captureLog(false);
    run(seed, Preset.PLACEMENT);
  }

  static void runDrainsSeed(long seed) {
    captureLog(false);
    run(seed, Preset.DRAINS);
  }

  static void runClonesSeed(long seed) {
    captureLog(false);
    run(seed, Preset.CLONES);
  }

  static void runFamiliesSeed(long seed) {
    captureLog(false);
    run(seed, Preset.FAMILIES);
  }

  static void runTargetsSeed(long seed) {
    captureLog(false);
    run(seed, Preset.TARGETS);
  }

  static void runRolesSeed(long seed) {
    captureLog(false);
    run(seed, Preset.ROLES);
  }

  static void runMixedSeed(long seed) {
    captureLog(false);
    run(seed, Preset.MIXED);
  }

  static void runIdentitySeed(long seed) {
    captureLog(false);
    run(seed, Preset.IDENTITY);
  }

  static void runDivergenceSeed(long seed) {
    captureLog(false);
    run(seed, Preset.DIVERGENCE);
  }

  static void runRestoresSeed(long seed) {
    captureLog(false);
    run(seed, Preset.RESTORES);
  }

  static void runAgedSeed(long seed) {
    captureLog(false);
    run(seed, Preset.AGED);
  }

  static void runQuarantinesSeed(long seed) {
    captureLog(false);
    run(seed, Preset.QUARANTINES);
  }

  static void runExpandSeed(long seed) {
    captureLog(false);
    run(seed, Preset.EXPAND);
  }

  static void runOperationsSeed(long seed) {
    captureLog(false);
    run(seed, Preset.ALL);
  }

  static World run(long seed, Preset preset) {
    ClusterRun run = new ClusterRun(seed, preset);
    RUNNING.set(run.world);
    try {
      run.run();
    } finally {
      RUNNING.remove();
    }
    return run.world;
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
