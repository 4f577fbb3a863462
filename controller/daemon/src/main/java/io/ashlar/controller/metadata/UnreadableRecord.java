package io.ashlar.controller.metadata;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ashlar.controller.metadata.ClusterStore.Collection;
import io.ashlar.controller.metadata.ClusterStore.Entry;
import io.ashlar.controller.state.RecordCodec;
import java.util.Locale;

/** A stored record that this release cannot decode. */
public record UnreadableRecord(Collection collection, Entry entry, String reason) {
  private static final ObjectMapper JSON = new ObjectMapper();

  /** Such as {@code volumes/0a1b...}. */
  public String name() {
    return collection.name().toLowerCase(Locale.ROOT) + "/" + entry.key();
  }

  /** False only if the top-level field is intact and does not contain the string value. */
  public boolean mayMention(String field, String value) {
    try {
      JsonNode found = JSON.readTree(RecordCodec.unpacked(entry.value())).get(field);
      return found == null || found.toString().contains(JSON.writeValueAsString(value));
    } catch (JsonProcessingException | IllegalStateException malformed) {
      return true;
    }
  }

  /** Without the content, which can hold keys. */
  @Override
  public String toString() {
    return name() + ": " + reason;
  }
}
