package io.ashlar.controller.api.http;

import io.javalin.config.JavalinConfig;
import io.javalin.http.Context;
import io.javalin.http.NotFoundResponse;
import java.io.InputStream;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Serves the web UI's files. They include the sign-in form and hold no data, so they are public.
 */
final class UiFiles {
  private static final Pattern NAME = Pattern.compile("[-\\w]+\\.(html|js|css|svg|txt)");
  private static final Map<String, String> TYPES =
      Map.of(
          "html",
          "text/html",
          "js",
          "text/javascript",
          "css",
          "text/css",
          "svg",
          "image/svg+xml",
          "txt",
          "text/plain");

  private UiFiles() {}

  static void addTo(JavalinConfig config) {
    config.routes.get("/", exchange -> serve(exchange, "index.html"));
    config.routes.get("/{file}", exchange -> serve(exchange, exchange.pathParam("file")));
  }

  private static void serve(Context exchange, String file) {
    Matcher name = NAME.matcher(file);
    InputStream content =
        name.matches()
            ? UiFiles.class.getResourceAsStream("/io/ashlar/controller/ui/" + file)
            : null;
    if (content == null) {
      throw new NotFoundResponse("this build's web UI has no such file");
    }
    exchange.contentType(TYPES.get(name.group(1)) + "; charset=utf-8").result(content);
  }
}
