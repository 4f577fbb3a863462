package io.ashlar.text;

import static io.ashlar.model.Invariants.require;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URI;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * File names as percent-encoded bytes. A name need not be UTF-8, and only a URI carries it through
 * the JDK whatever the locale.
 */
public final class RawPaths {
  private RawPaths() {}

  /** Keeps the slashes. */
  public static String encode(String path) {
    return URLEncoder.encode(path, UTF_8).replace("+", "%20").replace("%2F", "/");
  }

  /** For display. */
  public static String decode(String encoded) {
    return URLDecoder.decode(encoded.replace("+", "%2B"), UTF_8);
  }

  /** Follows no link, and keeps a relative path relative. */
  public static String of(Path path) {
    // Path.toUri asks whether its path is a directory, which nothing below a device is.
    String base = "/dev/null/";
    List<String> names = new ArrayList<>();
    path.forEach(name ->
        names.add(
            Path.of(base)
                .resolve(name)
                .toUri()
                .getRawPath()
                .substring(base.length())
                .replace("/", "")));
    return (path.isAbsolute() ? "/" : "") + String.join("/", names);
  }

  /**
   * @throws IllegalArgumentException if it is malformed, or encodes a slash or NUL
   */
  public static Path parse(String encoded) {
    require(!encoded.matches("(?is).*%(2f|00).*"), "invalid path: it encodes a slash or NUL");
    Path path = Path.of(encoded.startsWith("/") ? "/" : "");
    for (String name : encoded.split("/")) {
      if (!name.isEmpty()) {
        path = path.resolve(Path.of(URI.create("file:///" + name)).getFileName());
      }
    }
    return path;
  }
}
