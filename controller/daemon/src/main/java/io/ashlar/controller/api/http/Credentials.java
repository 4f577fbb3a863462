package io.ashlar.controller.api.http;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Keeps credentials out of the audit log when a request has them in a field that should hold an
 * address or a Secret's name. Such a request is refused, and refusals are logged too. Pure.
 */
final class Credentials {
  private static final String REDACTED = "[redacted]";

  /** A path can have an {@code @} too, but no colon before it. A password can have a slash. */
  private static final Pattern USER_INFO = Pattern.compile("(?s)^(\\w+://)?+([^:]*:.*|[^/]*)@");

  /** A Kubernetes name, with or without its namespace, or a file's path. */
  private static final Pattern SECRET_NAME = Pattern.compile("[-a-z0-9./]{0,317}|/[-\\w./]{1,255}");

  private Credentials() {}

  /** Changes the body, and returns it. */
  static ObjectNode removedFrom(ObjectNode body) {
    Stream.of("url", "endpoint")
        .filter(body::hasNonNull)
        .forEach(field -> body.put(field, address(body.get(field).asText())));
    Stream.of("secret", "keySecret")
        .filter(field ->
            body.hasNonNull(field) && !SECRET_NAME.matcher(body.get(field).asText()).matches())
        .forEach(field -> body.put(field, REDACTED));
    return body;
  }

  private static String address(String text) {
    return USER_INFO
        .matcher(text)
        .replaceFirst("$1" + REDACTED + "@")
        .replaceFirst("(?s)([?#]).*", "$1" + REDACTED);
  }
}
