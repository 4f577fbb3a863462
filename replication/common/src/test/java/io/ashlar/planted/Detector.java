package io.ashlar.planted;

import java.util.Optional;

/** The test that must fail when a bug is planted. */
sealed interface Detector permits DirectedDetector, SeededDetector {
  /** A failure, with the single test method or seed that reproduces it. */
  record Detection(Detector by, Throwable failure) {}

  /** Throws if the test does not exist. */
  void resolve(SourceTree tests, ClassLoader loader) throws ReflectiveOperationException;

  /**
   * Runs the test on the classes of {@code loader}.
   *
   * @param searchSeeds how far to search if a recorded seed passes; 0 for no search
   */
  Optional<Detection> run(SourceTree tests, ClassLoader loader, int searchSeeds)
      throws ReflectiveOperationException;

  /** The lines that name this test in a bug file. */
  String header();
}
