package io.ashlar.controller;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.GZIPInputStream;

/** Files written by the oldest supported release; see docs/internals/compatibility.md. */
final class ReleaseFixtures {
  static final Path DIRECTORY = Path.of("../sanity-tests/fixtures/92c968b");

  private ReleaseFixtures() {}

  static byte[] database() throws IOException {
    return gunzip("cluster.db.gz");
  }

  /** A real API server's response to listing one kind of custom resource. */
  static byte[] customResources(String plural) throws IOException {
    return gunzip("custom-resources/" + plural + ".json.gz");
  }

  private static byte[] gunzip(String name) throws IOException {
    try (InputStream in = new GZIPInputStream(Files.newInputStream(DIRECTORY.resolve(name)))) {
      return in.readAllBytes();
    }
  }
}
