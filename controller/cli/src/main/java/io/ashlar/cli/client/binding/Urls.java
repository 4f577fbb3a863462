package io.ashlar.cli.client.binding;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;

/** URL encoding. */
public final class Urls {
  private Urls() {}

  /** Encodes a path segment or query value. */
  public static String encode(String text) {
    return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
  }
}
