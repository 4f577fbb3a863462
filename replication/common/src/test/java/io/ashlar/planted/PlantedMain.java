package io.ashlar.planted;

import io.ashlar.planted.Detector.Detection;
import java.io.IOException;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The runner behind {@code sanity-tests/planted/run}, which documents its arguments. */
public final class PlantedMain {
  private static final int DEFAULT_SEEDS = 1000;
  private static final ClassLoader UNCHANGED = ClassLoader.getSystemClassLoader();

  private final SourceTree sources;
  private final SourceTree tests;
  private final Set<Detector> passWithoutBug = new HashSet<>();
  private final MutantCompiler compiler;
  private final boolean compileOnly;
  private final boolean update;
  private final int seeds;
  private final List<String> prefixes;

  private PlantedMain(List<Path> modules, MutantCompiler compiler, List<String> arguments)
      throws IOException {
    sources = new SourceTree(modules, "main");
    tests = new SourceTree(modules, "test");
    this.compiler = compiler;
    prefixes = new ArrayList<>(arguments);
    compileOnly = prefixes.remove("--compile");
    update = prefixes.remove("--update");
    boolean hasSeeds = !prefixes.isEmpty() && prefixes.getFirst().matches("\\d+");
    seeds = hasSeeds ? Integer.parseInt(prefixes.removeFirst()) : DEFAULT_SEEDS;
  }

  /** {@code BUGS_DIRECTORY MODULE[:MODULE] SCRATCH_DIRECTORY I/N ARGUMENT...} */
  public static void main(String[] args) throws IOException {
    boolean passed;
    List<Path> modules = Stream.of(args[1].split(":", -1)).map(Path::of).toList();
    try (MutantCompiler compiler = new MutantCompiler(modules, Path.of(args[2]))) {
      PlantedMain main = new PlantedMain(modules, compiler, List.of(args).subList(4, args.length));
      Map<String, Path> files = PlantedBug.files(Path.of(args[0]));
      passed = main.checkAll(main.select(files.keySet(), args[3]), files);
    }
    System.exit(passed ? 0 : 1);
  }

  private List<String> select(Set<String> all, String part) {
    List<String> names = new ArrayList<>();
    for (String prefix : prefixes.isEmpty() ? List.of("") : prefixes) {
      if (!names.addAll(all.stream().filter(name -> name.startsWith(prefix)).toList())) {
        throw new IllegalArgumentException("No planted bug's name starts with '" + prefix + "'");
      }
    }
    String[] fraction = part.split("/", 2);
    return IntStream.range(0, names.size())
        .filter(i -> i % Integer.parseInt(fraction[1]) == Integer.parseInt(fraction[0]))
        .mapToObj(names::get)
        .toList();
  }

  private boolean checkAll(List<String> names, Map<String, Path> files) throws IOException {
    int failed = 0;
    for (String name : names) {
      long start = System.nanoTime();
      String verdict;
      try {
        verdict = check(files.get(name));
      } catch (IllegalArgumentException | IllegalStateException | ReflectiveOperationException e) {
        failed++;
        verdict = "FAILED: " + e;
      }
      System.out.printf(
          "planted %s (%.1f s): %s%n", name, (System.nanoTime() - start) / 1e9, verdict);
    }
    System.out.printf(
        "planted bugs: %d %s, %d failed%n",
        names.size() - failed, compileOnly ? "compile" : "caught", failed);
    return failed == 0;
  }

  private String check(Path file) throws IOException, ReflectiveOperationException {
    String text = Files.readString(file);
    PlantedBug bug = PlantedBug.parse(text);
    bug.detector().resolve(tests, UNCHANGED);
    try (URLClassLoader mutant = compiler.compile(bug.applyTo(sources))) {
      if (compileOnly) {
        return "compiles";
      }
      Detection detection =
          run(bug.detector(), mutant, seeds)
              .orElseThrow(() -> new IllegalStateException("The test passes with the bug"));
      requirePassWithoutBug(detection.by());
      if (update) {
        Files.writeString(file, PlantedBug.withDetector(text, detection.by()));
      }
      String how = detection.by().header() + detection.failure().getMessage();
      return "caught by %.200s".formatted(how.replaceAll("\\s+", " "));
    }
  }

  private void requirePassWithoutBug(Detector detector) throws ReflectiveOperationException {
    if (!passWithoutBug.contains(detector)) {
      Optional<Detection> failure = run(detector, UNCHANGED, 0);
      if (failure.isPresent()) {
        throw new IllegalStateException("The test also fails without the bug: " + failure.get());
      }
      passWithoutBug.add(detector);
    }
  }

  private Optional<Detection> run(Detector detector, ClassLoader loader, int searchSeeds)
      throws ReflectiveOperationException {
    Thread.currentThread().setContextClassLoader(loader); // JUnit resolves argument sources with it
    try {
      return detector.run(tests, loader, searchSeeds);
    } finally {
      Thread.currentThread().setContextClassLoader(UNCHANGED);
    }
  }
}
