package io.ashlar.sanity.compat;

import io.ashlar.sanity.cluster.Commands;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Locates the release that this checkout stays compatible with. */
public final class Release {
  private static final String COMMIT = "92c968b";
  private static final long BUILD_SECONDS = 1800;

  private Release() {}

  /** The checkout under test. Maven runs tests in the module's directory. */
  public static Path checkout() {
    return Path.of(System.getProperty("ashlar.top", "..")).toAbsolutePath().normalize();
  }

  /** The release's source tree, built on first use. */
  public static Path tree() throws IOException, InterruptedException {
    String output =
        Commands.run(BUILD_SECONDS, List.of(checkout() + "/deploy/dev/lib/release", COMMIT));
    return Path.of(output.lines().toList().getLast());
  }

  /** A file that {@link FixtureGenerator} captured from the release. */
  static Path fixture(String name) {
    return checkout().resolve("sanity-tests/fixtures").resolve(COMMIT).resolve(name);
  }
}
