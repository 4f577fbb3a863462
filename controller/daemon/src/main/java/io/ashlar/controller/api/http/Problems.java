package io.ashlar.controller.api.http;

import io.ashlar.controller.metadata.ClusterStore.StoreException;
import io.ashlar.controller.metadata.UnreadableRecordException;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.state.RefusedException.Kind;
import io.javalin.http.HttpResponseException;
import java.io.IOException;
import java.util.Locale;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Maps refusals and failures to HTTP responses. */
public final class Problems {
  private static final Logger log = LoggerFactory.getLogger(Problems.class);
  private static final int BROKEN = 400;
  private static final int INTERNAL = 500;
  private static final int UNAVAILABLE = 503;
  private static final String CHOOSE = "Repeat the request with the ID of the one that you mean.";
  private static final String LATER = "Try again later.";

  private Problems() {}

  /** An If-Match failure, with the current object. */
  public static final class StaleException extends RuntimeException {
    private static final long serialVersionUID = 1L;
    private final transient Object present;

    public StaleException(RefusedException stale, Object present) {
      super(stale.getMessage(), stale);
      this.present = present;
    }
  }

  /**
   * @param remedy empty unless it fits every refusal of the kind
   */
  private record Meaning(int status, String remedy) {}

  private static Meaning meaning(Kind kind) {
    return switch (kind) {
      case INVALID, SIZE, NO_KEY -> new Meaning(400, "");
      case BAD_TOKEN -> new Meaning(400, "Restart the listing without 'after'.");
      case FORBIDDEN ->
          new Meaning(
              403,
              "A team needs the role edit in its namespace, or a token with the role"
                  + " tenant:NAMESPACE. The roles ashlar-viewer and ashlar-admin cover all"
                  + " namespaces.");
      case NOT_FOUND -> new Meaning(404, "");
      case CONFLICT, WRONG_STATE -> new Meaning(409, "");
      case IN_PROGRESS -> new Meaning(409, "Repeat the request to keep waiting.");
      case STALE -> new Meaning(412, "Review the current object and retry with its revision.");
      case EXHAUSTED -> new Meaning(507, "");
      case UNREACHABLE -> new Meaning(UNAVAILABLE, LATER);
    };
  }

  /**
   * @param title what failed
   */
  static Problem of(String title, Exception cause) {
    return switch (cause) {
      case StaleException stale ->
          refusal(title, Kind.STALE, stale.getMessage(), "", stale.present);
      case RefusedException refused when refused.isAmbiguous() ->
          new Problem(409, "conflict", title, refused.getMessage(), CHOOSE, null);
      case RefusedException refused ->
          refusal(title, refused.kind(), refused.getMessage(), refused.remedy(), null);
      case IllegalArgumentException bad -> refusal(title, Kind.INVALID, bad.getMessage(), "", null);
      case UnreadableRecordException unreadable ->
          new Problem(
              UNAVAILABLE,
              "store",
              title,
              unreadable.getMessage(),
              UnreadableRecordException.REMEDY,
              null);
      case StoreException store -> {
        log.warn("store failed error={}", store.getMessage(), store);
        yield new Problem(UNAVAILABLE, "store", title, store.getMessage(), LATER, null);
      }
      // From the server itself: an unknown path, a wrong method, or too large a body.
      case HttpResponseException http ->
          new Problem(
              http.getStatus(),
              "http",
              title,
              http.getMessage(),
              http.getStatus() == 401
                  ? "Sign in again, or check --token-file."
                  : "/api/v1/openapi.json describes the valid requests.",
              null);
      // The client has usually disconnected.
      case IOException broken ->
          new Problem(BROKEN, "http", title, "incomplete request: " + broken, LATER, null);
      default -> {
        log.error("request failed", cause);
        yield new Problem(
            INTERNAL, "internal", title, cause.toString(), "See the controller's log.", null);
      }
    };
  }

  private static Problem refusal(
      String title, Kind kind, String detail, String remedy, Object present) {
    Meaning meaning = meaning(kind);
    String code = kind.name().toLowerCase(Locale.ROOT).replace('_', '-');
    return new Problem(
        meaning.status, code, title, detail, remedy.isEmpty() ? meaning.remedy : remedy, present);
  }
}
