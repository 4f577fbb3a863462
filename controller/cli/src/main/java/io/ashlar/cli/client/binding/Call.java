package io.ashlar.cli.client.binding;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.function.Function;

/** A request that has not been sent yet, and the type of its response. */
public class Call<T extends ApiObject> {
  /** The content of a request. */
  public record Body(String mediaType, byte[] bytes) {
    public static final Body NONE = new Body("", new byte[0]);

    public static Body of(ApiObject object) {
      return new Body("application/json", object.json().toString().getBytes(UTF_8));
    }

    public static Body of(byte[] data) {
      return new Body("application/octet-stream", data);
    }
  }

  private final String method;
  private final String path;
  private final Body body;
  private final Function<JsonNode, T> reader;
  private final Map<String, List<?>> query = new LinkedHashMap<>();

  public Call(String method, String path, Body body, Function<JsonNode, T> reader) {
    this.method = method;
    this.path = path;
    this.body = body;
    this.reader = reader;
  }

  /**
   * A list repeats the parameter. Empty text omits it, since an older controller rejects parameters
   * that it does not know.
   */
  protected final void setQuery(String name, Object value) {
    if (value instanceof List<?> values) {
      query.put(name, values);
    } else {
      query.put(name, value.toString().isEmpty() ? List.of() : List.of(value));
    }
  }

  public final String method() {
    return method;
  }

  /** The encoded path and query, relative to the API's root. */
  public final String target() {
    StringJoiner parameters = new StringJoiner("&", "?", "").setEmptyValue("");
    query.forEach((name, values) ->
        values.forEach(value -> parameters.add(name + "=" + Urls.encode(value.toString()))));
    return path + parameters;
  }

  public final Body body() {
    return body;
  }

  public final T read(JsonNode response) {
    return reader.apply(response);
  }
}
