package io.ashlar.keys;

import io.ashlar.progress.Dependencies;
import java.nio.file.Path;
import java.util.Optional;

/** Creates a {@link KeySources} with defaults for what most tests do not vary. */
public final class TestKeySources {
  private TestKeySources() {}

  public static KeySources of(Optional<Path> keyFile, Optional<Path> vaultLoginDir) {
    return new KeySources(keyFile, vaultLoginDir, new Dependencies(System::nanoTime));
  }
}
