package io.ashlar.controller.state;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.InflaterInputStream;

/**
 * Compresses the two snapshot lists of a volume's record, which each change of the record rewrites:
 * see "Snapshot lists" in docs/internals/metadata-store.md. Works on JSON, so it keeps fields that
 * this release does not know. Pure.
 */
final class PackedSnapshots {

  /** Shorter lists stay readable. */
  static final int ROWS_MIN = 16;

  private static final String PACKED = "packedRows";
  private static final String STEPS = "steps";
  private static final Map<String, String> LISTS =
      Map.of("snapshots", "all", "membership", "snapshots");
  private static final int BYTES_MAX = 4 << 20;
  private static final ObjectMapper JSON = new ObjectMapper();

  private PackedSnapshots() {}

  static String pack(String record) {
    try {
      JsonNode tree = JSON.readTree(record);
      for (Map.Entry<String, String> list : LISTS.entrySet()) {
        if (tree.path(list.getKey()) instanceof ObjectNode parent
            && parent.path(list.getValue()) instanceof ArrayNode rows
            && !rows.isEmpty()) {
          parent.putObject(list.getValue()).put(PACKED, deflate(columns(rows)));
        }
      }
      return JSON.writeValueAsString(tree);
    } catch (IOException impossible) {
      throw new UncheckedIOException(impossible);
    }
  }

  /**
   * @throws IllegalStateException if a packed list is corrupt
   */
  static String unpack(String record) {
    if (!record.contains(PACKED)) {
      return record;
    }
    try {
      JsonNode tree = JSON.readTree(record);
      for (Map.Entry<String, String> list : LISTS.entrySet()) {
        if (tree.path(list.getKey()) instanceof ObjectNode parent
            && parent.path(list.getValue()).has(PACKED)) {
          byte[] packed =
              Base64.getDecoder().decode(parent.path(list.getValue()).path(PACKED).asText());
          parent.set(list.getValue(), rows(inflate(packed)));
        }
      }
      return JSON.writeValueAsString(tree);
    } catch (IOException | IllegalArgumentException corrupt) {
      throw new IllegalStateException("malformed JSON or snapshot list", corrupt);
    }
  }

  /** An absent field is null in its column. */
  private static ObjectNode columns(ArrayNode rows) {
    Set<String> names = new LinkedHashSet<>();
    rows.forEach(row -> row.fieldNames().forEachRemaining(names::add));
    ObjectNode columns = JSON.createObjectNode();
    for (String name : names) {
      List<JsonNode> values = new ArrayList<>();
      rows.forEach(row -> values.add(row.has(name) ? row.get(name) : JSON.nullNode()));
      if (values.stream().allMatch(it -> it.isInt() || it.isLong())) {
        ArrayNode steps = columns.putObject(name).putArray(STEPS);
        long previous = 0;
        for (JsonNode value : values) {
          steps.add(value.longValue() - previous);
          previous = value.longValue();
        }
      } else {
        columns.putArray(name).addAll(values);
      }
    }
    return columns;
  }

  private static ArrayNode rows(JsonNode columns) throws IOException {
    ArrayNode rows = JSON.createArrayNode();
    for (Map.Entry<String, JsonNode> column : columns.properties()) {
      boolean steps = column.getValue().has(STEPS);
      JsonNode values = steps ? column.getValue().get(STEPS) : column.getValue();
      long sum = 0;
      for (int i = 0; i < values.size(); i++) {
        ObjectNode row = i < rows.size() ? (ObjectNode) rows.get(i) : rows.addObject();
        if (steps) {
          sum += values.path(i).longValue();
          row.put(column.getKey(), sum);
        } else if (values.hasNonNull(i)) {
          row.set(column.getKey(), values.get(i));
        }
      }
    }
    if (rows.isEmpty()) {
      throw new IOException("no rows"); // an empty list would have the snapshots deleted
    }
    return rows;
  }

  private static byte[] deflate(JsonNode columns) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (DeflaterOutputStream out = new DeflaterOutputStream(bytes)) {
      out.write(JSON.writeValueAsBytes(columns));
    }
    return bytes.toByteArray();
  }

  /** Reads to the end first, where zlib has its checksum. */
  private static JsonNode inflate(byte[] packed) throws IOException {
    try (InflaterInputStream in = new InflaterInputStream(new ByteArrayInputStream(packed))) {
      return JSON.readTree(new String(in.readNBytes(BYTES_MAX), UTF_8));
    }
  }
}
