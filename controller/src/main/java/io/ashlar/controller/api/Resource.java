package io.ashlar.controller.api;

import io.ashlar.controller.access.Role;
import io.javalin.http.Context;
import io.javalin.http.HandlerType;
import java.util.List;

/** One kind of object of the API. */
interface Resource {
  /**
   * @param path below {@code /api/v1}, as in {@code /volumes/{volume}}
   * @param failure what is said to have failed when it throws, as in "the volume was not made"
   */
  record Route(HandlerType method, String path, String failure, Handler handler, Role role) {
    /** Viewers may read; everything else needs an admin. */
    Route(HandlerType method, String path, String failure, Handler handler) {
      this(
          method,
          path,
          failure,
          handler,
          method.equals(HandlerType.GET) ? Role.VIEWER : Role.ADMIN);
    }
  }

  /** Answers a request, or throws; see {@link Problems}. */
  @FunctionalInterface
  interface Handler {
    void handle(Context exchange);
  }

  /** Of the file with its part of the OpenAPI document. */
  String name();

  List<Route> routes();
}
