package io.ashlar.cli.convert;

import static io.ashlar.model.Invariants.require;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MappingIterator;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ashlar.cli.support.Failure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** {@code qemu-img convert} reads zeros beyond the end of a file, and reports success. */
record TruncationCheck(QemuImg tool, String format) {
  private static final int CHECK_FOUND_CORRUPTION = 2;

  void requireComplete(Path file, JsonNode info) throws Failure, IOException, InterruptedException {
    // This finds tables that are cut off. Lazy reference counts of a dirty image are no damage.
    if (tool.exitCode("check", "-f", format, file.toString()) == CHECK_FOUND_CORRUPTION) {
      boolean dirty = info.path("dirty-flag").asBoolean();
      try (Stream<String> errors = Files.lines(tool.errors())) {
        requireThat(dirty && errors.noneMatch(it -> it.contains("end of the file")), file);
      }
    }
    NavigableMap<Long, Path> parts = new TreeMap<>(Map.of(0L, file));
    long start = 0;
    for (JsonNode extent : info.at("/format-specific/data/extents")) {
      parts.put(start, Path.of(extent.path("filename").asText()));
      start += extent.path("virtual-size").asLong();
    }
    requireMappedData(file, parts);
  }

  /**
   * Streams the map, which has millions of entries for a large image.
   *
   * @param parts the files with the data, by their first offset in the virtual disk
   */
  private void requireMappedData(Path file, NavigableMap<Long, Path> parts)
      throws Failure, IOException, InterruptedException {
    Path map = tool.run("map", "--output=json", "-f", format, file.toString());
    try (MappingIterator<JsonNode> ranges =
        new ObjectMapper().readerFor(JsonNode.class).readValues(map.toFile())) {
      while (ranges.hasNextValue()) {
        JsonNode range = ranges.nextValue();
        if (range.path("data").asBoolean() && range.has("offset")) {
          Path part = parts.floorEntry(range.path("start").asLong()).getValue();
          requireThat(
              range.path("offset").asLong() + range.path("length").asLong() <= Files.size(part),
              part);
        }
      }
    }
  }

  private static void requireThat(boolean complete, Path file) {
    require(
        complete,
        "%s is incomplete or corrupt: it refers to data that it does not hold. Copy it again. To"
            + " import what is left, run `qemu-img convert -O raw` and import the result with"
            + " --verbatim",
        file);
  }
}
