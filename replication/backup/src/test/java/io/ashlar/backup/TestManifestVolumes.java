package io.ashlar.backup;

import io.ashlar.backup.Manifest.Origin;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Creates a {@link Manifest.Volume} with defaults for what most tests do not vary. */
public final class TestManifestVolumes {
  private TestManifestVolumes() {}

  public static Manifest.Volume of(
      String id,
      String name,
      String namespace,
      String claim,
      String fileSystem,
      Map<String, String> parameters,
      String wrappedKey,
      String keyCheck,
      List<Origin> origins) {
    return new Manifest.Volume(
        id,
        name,
        namespace,
        claim,
        fileSystem,
        parameters,
        wrappedKey,
        keyCheck,
        origins,
        Optional.empty(),
        Optional.empty());
  }
}
