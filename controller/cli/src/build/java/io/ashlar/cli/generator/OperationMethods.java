package io.ashlar.cli.generator;

import com.fasterxml.jackson.databind.JsonNode;
import io.ashlar.cli.generator.SchemaTypes.JavaType;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Writes the class Operations, with one method for each operation. Path parameters and the body are
 * its arguments; query parameters are setters of the call that it returns.
 */
record OperationMethods(SchemaTypes types) {
  private static final Pattern PATH_PARAMETER = Pattern.compile("\\{([^}]+)}");
  private static final String JSON_SCHEMA = "/content/application~1json/schema";

  String source() {
    StringBuilder methods = new StringBuilder();
    for (Map.Entry<String, JsonNode> path : types.document().path("paths").properties()) {
      for (Map.Entry<String, JsonNode> operation : path.getValue().properties()) {
        if (operation.getValue().has("responses")) {
          methods.append(method(path.getKey(), path.getValue(), operation.getKey()));
        }
      }
    }
    return """
    /** The operations of the controller's API. */
    public final class Operations {
      public static final String ROOT = %s;

    %s  private Operations() {}
    }
    """
        .formatted(types.document().requiredAt("/servers/0/url"), methods.toString().indent(2));
  }

  private String method(String path, JsonNode pathItem, String verb) {
    JsonNode operation = pathItem.get(verb);
    String id = operation.required("operationId").asText();
    String name = JavaText.type(id);

    List<String> arguments = new ArrayList<>();
    String url =
        PATH_PARAMETER
            .matcher('"' + path + '"')
            .replaceAll(match -> {
              String argument = JavaText.member(match.group(1));
              arguments.add("String " + argument);
              return "\" + Urls.encode(" + argument + ") + \"";
            })
            .replace(" + \"\"", "");

    JsonNode request = types.resolve(operation.path("requestBody"));
    String body = "Call.Body.NONE";
    if (!request.isMissingNode()) {
      JsonNode schema = request.at(JSON_SCHEMA);
      String type = schema.isMissingNode() ? "byte[]" : types.of(schema, name + "Request").name();
      arguments.add(type + " body");
      body = "Call.Body.of(body)";
    }

    JsonNode response = types.resolve(operation.at("/responses/200")).at(JSON_SCHEMA);
    JavaType result =
        types.resolve(response).has("properties")
            ? types.of(response, name + "Response")
            : SchemaTypes.UNTYPED;
    List<JsonNode> query =
        Stream.of(pathItem, operation)
            .flatMap(it -> it.path("parameters").valueStream())
            .map(types::resolve)
            .filter(it -> it.path("in").asText().equals("query"))
            .toList();

    String call = query.isEmpty() ? "Call<" + result.name() + ">" : name + "Call";
    return """
    %spublic static %s %s(%s) {
      return new %s("%s", %s, %s, %s::new);
    }

    %s\
    """
        .formatted(
            JavaText.comment(operation.path("summary").asText()),
            call,
            JavaText.member(id),
            String.join(", ", arguments),
            call,
            verb.toUpperCase(Locale.ROOT),
            url,
            body,
            result.name(),
            query.isEmpty() ? "" : callClass(name, query, response, result));
  }

  private String callClass(String name, List<JsonNode> query, JsonNode response, JavaType result) {
    StringBuilder setters = new StringBuilder();
    String paged = "";
    for (JsonNode parameter : query) {
      String key = parameter.path("name").asText();
      if (key.equals("after") && types.isPage(response)) {
        paged = " implements PagedCall<" + types.itemType(response).orElseThrow() + ">";
      }
      setters.append(
          """

          %spublic %sCall %s(%s value) {
            setQuery("%s", value);
            return this;
          }
          """
              .formatted(
                  JavaText.comment(parameter.path("description").asText()),
                  name,
                  JavaText.member(key),
                  types.of(parameter.path("schema"), name + JavaText.type(key)).name(),
                  key));
    }
    return """
    public static final class %1$sCall extends Call<%2$s>%3$s {
      private %1$sCall(
          String method, String path, Body body, java.util.function.Function<JsonNode, %2$s> reader) {
        super(method, path, body, reader);
      }
    %4$s}

    """
        .formatted(name, result.name(), paged, setters.toString().indent(2));
  }
}
