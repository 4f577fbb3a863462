package io.ashlar.controller;

import com.tngtech.archunit.core.domain.JavaClass;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/** The last column of {@code sanity-tests/features.txt}, by package or class. */
record Layers(Map<String, Layer> byName) {
  /** From the top. */
  enum Layer {
    WIRING,
    ADAPTER,
    SERVICE,
    RECONCILER,
    DECISION,
    PORT,
    DATA
  }

  static Layers read() {
    Map<String, Layer> byName = new HashMap<>();
    try {
      for (String line : Files.readAllLines(Path.of("../../sanity-tests/features.txt"))) {
        String[] fields = line.strip().split(" +", -1);
        if (line.startsWith("controller") && fields.length == 3) {
          byName.put("io.ashlar." + fields[0], Layer.valueOf(fields[2].toUpperCase(Locale.ROOT)));
        }
      }
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
    return new Layers(byName);
  }

  /** Empty outside the controller. */
  Optional<Layer> of(JavaClass type) {
    String topLevel = type.getName().split("\\$", 2)[0];
    return Optional.ofNullable(byName.getOrDefault(topLevel, byName.get(type.getPackageName())));
  }

  Predicate<JavaClass> in(Layer... layers) {
    return type -> of(type).filter(List.of(layers)::contains).isPresent();
  }
}
