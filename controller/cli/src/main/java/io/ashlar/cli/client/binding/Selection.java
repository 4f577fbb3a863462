package io.ashlar.cli.client.binding;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;

/** A list response with other items than the controller sent. */
record Selection<T extends ApiObject>(JsonNode response, List<T> items) implements ItemList<T> {
  @Override
  public JsonNode json() {
    ObjectNode list = Fields.object();
    response.forEachEntry(list::set);
    Fields.set(list, "items", items);
    return list;
  }
}
