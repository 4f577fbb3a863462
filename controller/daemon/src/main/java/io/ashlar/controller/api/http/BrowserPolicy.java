package io.ashlar.controller.api.http;

import io.javalin.http.Context;
import io.javalin.http.ForbiddenResponse;

/** Security headers and the same-origin check. The API uses no cookies and allows no CORS. */
final class BrowserPolicy {
  private static final String CSP =
      "default-src 'self'; img-src 'self' data:; object-src 'none'; base-uri 'none'; form-action"
          + " 'none'; frame-ancestors 'none'";

  private BrowserPolicy() {}

  static void addHeaders(Context exchange) {
    exchange
        .header("Content-Security-Policy", CSP)
        .header("X-Content-Type-Options", "nosniff")
        .header("Referrer-Policy", "no-referrer")
        .header("Cache-Control", "no-store");
  }

  /** Prefers Fetch Metadata, which stays correct behind a proxy that rewrites Host. */
  static void requireSameOrigin(Context exchange) {
    String site = exchange.header("Sec-Fetch-Site");
    String origin = exchange.header("Origin");
    boolean allowed =
        site != null
            ? site.equals("same-origin") || site.equals("none")
            : origin == null || origin.replaceFirst("^https?://", "").equals(exchange.host());
    if (!allowed) {
      throw new ForbiddenResponse("cross-site requests are not allowed");
    }
  }
}
