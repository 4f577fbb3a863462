package io.ashlar.cli.client.binding;

import com.fasterxml.jackson.databind.JsonNode;

/**
 * A typed view of a JSON object, which it keeps unchanged. An optional field is an {@code
 * Optional}. A required field that an older controller omits reads as empty, zero or false.
 */
public interface ApiObject {
  /** Not for commands and views. */
  JsonNode json();
}
