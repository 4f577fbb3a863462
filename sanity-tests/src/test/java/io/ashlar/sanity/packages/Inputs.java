package io.ashlar.sanity.packages;

import java.nio.file.Path;
import java.util.Objects;

/** The packages and tools that the checks pass to their tests. */
final class Inputs {
  private Inputs() {}

  static Path path(String name) {
    String property = "ashlar." + name;
    return Path.of(
        Objects.requireNonNull(
            System.getProperty(property),
            property + " is not set: run the test through deploy/dev/verify"));
  }
}
