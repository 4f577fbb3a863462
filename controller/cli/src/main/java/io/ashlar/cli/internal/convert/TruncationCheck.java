package io.ashlar.cli.internal.convert;

import java.io.IOException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.nio.file.Files;
import java.util.stream.Stream;
import java.nio.file.Path;
import static io.ashlar.model.Invariants.require;
import com.fasterxml.jackson.databind.MappingIterator;
import io.ashlar.cli.internal.Failure;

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
    JsonNode extents = info.at("/format-specific/data/extents");
    if (extents.isEmpty()) {
      requireMappedData(file);
    }
    for (JsonNode extent : extents) {
      Path part = Path.of(extent.path("filename").asText());
      if (extent.has("cluster-size")) {
        requireMappedData(part);
      } else {
        requireThat(extent.path("virtual-size").asLong() <= Files.size(part), part);
      }
    }
  }

  /** Streams the map, which has millions of entries for a large image. */
  private void requireMappedData(Path file) throws Failure, IOException, InterruptedException {
    long size = Files.size(file);
    Path map = tool.run("map", "--output=json", "-f", format, file.toString());
    try (MappingIterator<JsonNode> ranges = new ObjectMapper().readerFor(JsonNode.class).readValues(map.toFile())) {
      while (ranges.hasNextValue()) {
        JsonNode range = ranges.nextValue();
        if (range.path("data").asBoolean() && range.has("offset")) {
          requireThat(range.path("offset").asLong() + range.path("length").asLong() <= size, file);
        }
      }
    }
  }

  private static void requireThat(boolean complete, Path file) {
    require(complete, "%s is incomplete or corrupt: it refers to data that it does not hold. Copy it again. To import"
        + " what is left, run `qemu-img convert -O raw` and import the result with --verbatim", file);
  }
}
