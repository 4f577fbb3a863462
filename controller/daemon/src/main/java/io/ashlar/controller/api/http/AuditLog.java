package io.ashlar.controller.api.http;

import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.ashlar.control.v1.ClusterEvent;
import io.ashlar.controller.directory.telemetry.EventLog;
import io.ashlar.controller.platform.access.Caller;
import io.ashlar.controller.platform.access.Role;
import io.ashlar.controller.platform.orchestrator.Events;
import io.javalin.http.Context;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Records every attempted change with its user and outcome, in the log and as an event. */
public record AuditLog(EventLog events) {
  private static final Logger log = LoggerFactory.getLogger(AuditLog.class);
  private static final String BODY = "audit.body";
  private static final String VOLUME = "audit.volume";
  private static final String WORDS = "audit.words";
  private static final String ROUTINE = "audit.routine";

  /** An allowlist, so that a new field with a secret is not logged by default. */
  private static final Set<String> FIELDS =
      Set.of(
          "name",
          "volume",
          "volumes",
          "sizeBytes",
          "parameters",
          "fromSnapshot",
          "fromVolume",
          "rollbackTo",
          "to",
          "promote",
          "userIsGone",
          "scheduling",
          "path",
          "erase",
          "draining",
          "readOnly",
          "backup",
          "target",
          "standby",
          "now",
          "force",
          "cron",
          "keep",
          "keepHourly",
          "keepDaily",
          "keepWeekly",
          "keepMonthly",
          "expireDeleted",
          "timeZone",
          "switchover",
          "role",
          "promotion",
          "partial",
          "resync",
          "suspend",
          "namespace",
          "selector",
          "allowCrossNamespaceRestore",
          "url",
          "endpoint",
          "region",
          "workloadIdentity",
          "secret",
          "keySecret",
          "encrypted",
          "asOf",
          "claim",
          "storageClass",
          "tokensOnly",
          "lostNodes");

  static void noteBody(Context exchange, ObjectNode body) {
    exchange.attribute(BODY, " " + Credentials.removedFrom(body.retain(FIELDS)));
    body.propertyStream()
        .filter(it -> !it.getValue().isNull())
        .forEach(it -> noteName(exchange, it.getKey(), ChangeSentences.text(it.getValue())));
  }

  /** What the event calls a field or path parameter, in place of an id. */
  public static void noteName(Context exchange, String field, String name) {
    words(exchange).put(field, name);
  }

  private static Map<String, String> words(Context exchange) {
    return exchange.attributeOrCompute(WORDS, it -> new HashMap<>(it.pathParamMap()));
  }

  /**
   * A repeat that changed nothing, or one request of a long transfer: it is logged, but is no
   * event.
   */
  public static void noteRoutine(Context exchange) {
    exchange.attribute(ROUTINE, "routine");
  }

  /** Lists the change among this volume's events. */
  public static void noteVolume(Context exchange, String volumeId) {
    exchange.attribute(VOLUME, volumeId);
  }

  /**
   * @param problem empty if the change succeeded
   */
  void record(Resource.Route route, Context exchange, Caller caller, Optional<Problem> problem) {
    String query = exchange.queryString() == null ? "" : "?" + exchange.queryString();
    String request =
        exchange.method().name() + " " + exchange.path() + query + noted(exchange, BODY);
    String outcome = problem.map(Problem::code).orElse("ok");
    log.info(
        "event=audit user={} outcome={} request={}",
        TextNode.valueOf(caller.user()),
        outcome,
        request);
    // Neither polling nor the failures of users without the role may push other events out.
    if (!outcome.equals("in-progress")
        && (caller.role() == Role.ADMIN || problem.isEmpty())
        && noted(exchange, ROUTINE).isEmpty()) {
      events.add(
          ClusterEvent.newBuilder()
              .setUser(caller.user())
              .setVolumeId(noted(exchange, VOLUME))
              .setNodeId(exchange.pathParamMap().getOrDefault("node", "")),
          problem.isEmpty()
              ? Events.normal("ApiChange", "%s", ChangeSentences.succeeded(route, words(exchange)))
              : Events.warning(
                  "ApiChangeFailed", "%s", ChangeSentences.failed(problem.get(), words(exchange))));
    }
  }

  private static String noted(Context exchange, String key) {
    return Objects.requireNonNullElse(exchange.attribute(key), "");
  }
}
