package io.ashlar.cli.bundle;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Removes what looks like a credential. Ashlar logs none, but users may put one in a flag or URL.
 * Pure.
 */
final class Redaction {
  private static final String MASK = "REDACTED";
  private static final String NAME =
      "(?:token|password|passphrase|secret|credentials?|signature|(?:access|api|private|secret|encryption)[-_]?key)";
  private static final Pattern SECRET_FIELD = Pattern.compile("(?i)" + NAME + "$");

  /** Group 1 is kept. */
  private static final List<Pattern> PATTERNS =
      Stream.of(
              "(?s)()-----BEGIN [A-Z ]*PRIVATE KEY-----.*?(?:-----END [A-Z ]*-----|\\z)",
              "(Bearer )[-\\w.~+/=]+",
              "(://)[^/\\s@]+(?=@)",
              "()\\b(?:eyJ|hv[sb]\\.|ashlar-session-)[-\\w.]{16,}",
              "(?i)(" + NAME + "\"? ?[=:] ?)(?:\"[^\"\\n]*\"|[^\\s\",&]+)")
          .map(Pattern::compile)
          .toList();

  /** Free-form parts of Kubernetes objects. */
  private static final Set<String> DROPPED = Set.of("annotations", "managedFields", "env");

  private Redaction() {}

  static String of(String text) {
    String result = text;
    for (Pattern pattern : PATTERNS) {
      result = pattern.matcher(result).replaceAll("$1" + MASK);
    }
    return result;
  }

  static JsonNode of(JsonNode json) {
    return switch (json) {
      case TextNode text -> TextNode.valueOf(of(text.asText()));
      case ArrayNode array ->
          array.arrayNode().addAll(array.valueStream().map(Redaction::of).toList());
      case ObjectNode object -> {
        ObjectNode copy = object.objectNode();
        object.forEachEntry((key, value) ->
            copy.set(
                key,
                value.isTextual() && SECRET_FIELD.matcher(key).find()
                    ? TextNode.valueOf(MASK)
                    : of(value)));
        yield copy.remove(DROPPED);
      }
      default -> json;
    };
  }
}
