package io.ashlar.planted;

import io.ashlar.planted.Detector.Detection;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.LongStream;

/** A randomised workload, and the seed with which it last caught the bug. */
record SeededDetector(Workload workload, long seed) implements Detector {
  private static final int NEARBY_SEEDS = 30;

  /** A static method that takes a seed and throws on a violation. Costlier ones get fewer seeds. */
  enum Workload {
    SIMULATION("SimMain", "runSeed", 1),
    STORE("StoreMain", "one", 10),
    POOLS("StoreMain", "onePool", 4),
    SNAPSHOTS("StoreMain", "oneWithSnapshots", 10),
    BUFFER("StoreMain", "oneWithBuffer", 10),
    CRASH_LOOP("CrashLoopRun", "run", 3),
    CIPHER("CipherRun", "run", 10),
    EXPAND("ClusterSimMain", "runExpandSeed", 50),
    OPERATIONS("ClusterSimMain", "runOperationsSeed", 10),
    DRAINS("ClusterSimMain", "runDrainsSeed", 10),
    MIXED("ClusterSimMain", "runMixedSeed", 10),
    ROLES("ClusterSimMain", "runRolesSeed", 100),
    CLONES("ClusterSimMain", "runClonesSeed", 20),
    FAMILIES("ClusterSimMain", "runFamiliesSeed", 20),
    TARGETS("ClusterSimMain", "runTargetsSeed", 20),
    DIVERGENCE("ClusterSimMain", "runDivergenceSeed", 10),
    IDENTITY("ClusterSimMain", "runIdentitySeed", 5),
    AGED("ClusterSimMain", "runAgedSeed", 20),
    QUARANTINES("ClusterSimMain", "runQuarantinesSeed", 20),
    RESTORES("ClusterSimMain", "runRestoresSeed", 10),
    CLUSTER("ClusterSimMain", "runSeed", 5);

    private final String className;
    private final String method;
    private final int cost;

    Workload(String className, String method, int cost) {
      this.className = className;
      this.method = method;
      this.cost = cost;
    }

    static Workload named(String name) {
      return valueOf(name.toUpperCase(Locale.ROOT));
    }
  }

  @Override
  public void resolve(SourceTree tests, ClassLoader loader) throws ReflectiveOperationException {
    entryPoint(tests, loader);
  }

  @Override
  public Optional<Detection> run(SourceTree tests, ClassLoader loader, int searchSeeds)
      throws ReflectiveOperationException {
    Method entryPoint = entryPoint(tests, loader);
    LongStream nearby = LongStream.rangeClosed(seed, seed + Math.min(NEARBY_SEEDS, searchSeeds));
    LongStream search = LongStream.rangeClosed(1, searchSeeds / workload.cost);
    for (long candidate : LongStream.concat(nearby, search).distinct().toArray()) {
      try {
        entryPoint.invoke(null, candidate);
      } catch (InvocationTargetException e) {
        if (e.getCause() instanceof RuntimeException || e.getCause() instanceof AssertionError) {
          return Optional.of(new Detection(new SeededDetector(workload, candidate), e.getCause()));
        }
        throw new IllegalStateException("Seed " + candidate + " could not run: " + e.getCause(), e);
      }
    }
    return Optional.empty();
  }

  @Override
  public String header() {
    return "Test: " + workload.name().toLowerCase(Locale.ROOT) + "\nSeed: " + seed + "\n";
  }

  private Method entryPoint(SourceTree tests, ClassLoader loader)
      throws ReflectiveOperationException {
    Method method =
        tests.load(workload.className, loader).getDeclaredMethod(workload.method, long.class);
    method.setAccessible(true);
    return method;
  }
}
