package io.ashlar.controller.api.internal.volume;

import io.ashlar.controller.api.internal.ApiServices;
import io.ashlar.controller.api.internal.Scope;
import io.ashlar.controller.api.internal.http.AuditLog;
import io.ashlar.controller.api.internal.http.Json;
import io.ashlar.controller.api.internal.http.Requests;
import io.ashlar.controller.api.internal.http.Resource;
import io.ashlar.controller.api.internal.http.Resource.Route;
import io.ashlar.controller.internal.request.Checks;
import io.ashlar.controller.internal.volume.RewindService;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.state.VolumeSnapshot;
import io.ashlar.controller.state.internal.Rewind;
import io.ashlar.controller.state.internal.RollbackJob;
import io.ashlar.controller.state.internal.ScaledWorkload;
import io.javalin.http.Context;
import io.javalin.http.HandlerType;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Rewinds of a volume, in place or into a new one. rewind.yaml says what the fields mean. */
public record RewindResource(ApiServices context) implements Resource {
  private record PlanJson(
      String snapshot,
      String snapshotName,
      String created,
      List<ScaledWorkload> workloads,
      List<String> obstacles,
      List<String> notes) {}

  private record RewindJson(
      String state,
      String requested,
      String snapshotName,
      Optional<String> safetySnapshot,
      List<ScaledWorkload> workloads,
      Optional<String> failure,
      Optional<String> waitingFor) {}

  private record NewRewind(String to, Boolean safetySnapshot) {}

  private record NewCopy(String to, String name) {}

  @Override
  public String name() {
    return "rewind";
  }

  @Override
  public List<Route> routes() {
    return List.of(
        new Route(
                HandlerType.GET,
                "/volumes/{volume}/rewind-plan",
                "the volume cannot be rewound",
                this::plan)
            .alsoForTenants(),
        new Route(HandlerType.GET, "/volumes/{volume}/rewind", "the rewind was not read", this::get)
            .alsoForTenants(),
        new Route(
                HandlerType.POST,
                "/volumes/{volume}/rewind",
                "the volume was not rewound",
                this::begin)
            .alsoForTenants(),
        new Route(
                HandlerType.POST,
                "/volumes/{volume}/rewind-copy",
                "the copy was not made",
                this::copy)
            .alsoForTenants());
  }

  private void plan(Context exchange) {
    Requests.requireOnly(exchange, Set.of("to"));
    RewindService.Plan plan =
        context
            .services()
            .rewinds()
            .plan(volume(exchange).id().value(), required("to", exchange.queryParam("to")));
    VolumeSnapshot target = plan.target().snapshot();
    Json.respond(
        exchange,
        200,
        Json.TYPE,
        new PlanJson(
            plan.target().id(),
            target.name(),
            Instant.ofEpochMilli(target.createdMillis()).toString(),
            plan.workloads(),
            plan.obstacles(),
            plan.notes()));
  }

  private void get(Context exchange) {
    respond(exchange, volume(exchange));
  }

  private void begin(Context exchange) {
    NewRewind wanted = Json.read(exchange, NewRewind.class);
    String to = required("to", wanted.to());
    VolumeRecord volume =
        context
            .services()
            .rewinds()
            .begin(
                volume(exchange).id().value(), to, !Boolean.FALSE.equals(wanted.safetySnapshot()));
    AuditLog.noteName(exchange, "to", volume.rewind().orElseThrow().snapshotName());
    respond(exchange, volume);
  }

  private void copy(Context exchange) {
    NewCopy wanted = Json.read(exchange, NewCopy.class);
    VolumeRecord source = volume(exchange);
    if (!required("name", wanted.name()).contains("/")) {
      VolumeRequests.requireName(wanted.name());
    }
    RewindService.Copy copy =
        context
            .services()
            .rewinds()
            .copy(
                source.id().value(),
                required("to", wanted.to()),
                Scope.of(exchange).newClaim(wanted.name(), source),
                context
                    .claims()
                    .filter(_ -> source.key().isPresent())
                    .map(it -> it.stageSecrets(source.id()))
                    .orElse(Map.of()),
                context.services().deadline());
    Json.respond(exchange, 200, Json.TYPE, BoundVolumeJson.of(copy.volume(), copy.claim()));
  }

  private static String required(String field, String value) {
    if (value == null || value.isBlank()) {
      throw Checks.invalid("'%s' is missing", field);
    }
    return value;
  }

  private VolumeRecord volume(Context exchange) {
    VolumeRecord volume = Scope.of(exchange).volume(exchange.pathParam("volume")).value();
    AuditLog.noteVolume(exchange, volume.id().value());
    return volume;
  }

  private static void respond(Context exchange, VolumeRecord volume) {
    Rewind rewind =
        volume
            .rewind()
            .orElseThrow(
                () ->
                    new RefusedException(
                        RefusedException.Kind.NOT_FOUND,
                        "volume '%s' has never been rewound",
                        volume.spec().name()));
    boolean unfinished =
        rewind.failure().isEmpty() && volume.membership().rollback() == rewind.snapshot();
    String state =
        switch (rewind.phase()) {
          case STOPPING -> "stopping";
          case SAVING -> "saving";
          case STARTING -> RollbackJob.isRunning(volume) ? "rolling-back" : "starting";
          case ENDED -> unfinished ? "pending" : rewind.failure().isEmpty() ? "done" : "failed";
        };
    Json.respond(
        exchange,
        200,
        Json.TYPE,
        new RewindJson(
            state,
            Instant.ofEpochMilli(rewind.requestedMillis()).toString(),
            rewind.snapshotName(),
            Optional.of(rewind.safetySnapshot()).filter(it -> !it.isEmpty()),
            rewind.workloads(),
            Optional.of(rewind.failure()).filter(it -> !it.isEmpty()),
            RollbackJob.blockingReason(volume).filter(_ -> unfinished)));
  }
}
