package io.ashlar.controller.api.backup;

import io.ashlar.controller.api.context.ApiServices;
import io.ashlar.controller.api.http.AuditLog;
import io.ashlar.controller.api.http.Json;
import io.ashlar.controller.api.http.Resource;
import io.ashlar.controller.cluster.history.RestorePoint;
import io.ashlar.controller.cluster.request.Checks;
import io.ashlar.controller.protection.Restores;
import io.ashlar.controller.protection.restore.NamespacePlan;
import io.ashlar.controller.volume.VolumeLookup;
import io.ashlar.labels.ClaimMetadata;
import io.ashlar.model.LabelSelector;
import io.javalin.http.Context;
import io.javalin.http.HandlerType;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** {@code /restore-plans}. restore-plans.yaml says what the fields mean. */
public record RestorePlansResource(ApiServices api, Restores restores) implements Resource {

  private record Wanted(
      String namespace,
      String target,
      String selector,
      List<String> exclude,
      String cluster,
      boolean backupsOnly) {}

  private record PlanJson(List<StepJson> claims, List<String> warnings) {}

  private record StepJson(
      String name,
      String action,
      Optional<String> source,
      Optional<String> time,
      Optional<String> storageClass,
      String message) {

    static StepJson of(NamespacePlan.Step step) {
      return new StepJson(
          step.claim(),
          step.action().name().toLowerCase(Locale.ROOT),
          step.point().map(RestorePoint::id),
          step.point().map(it -> BackupJson.time(it.millis())),
          step.metadata().map(ClaimMetadata::storageClass).filter(it -> !it.isEmpty()),
          step.message());
    }
  }

  @Override
  public String name() {
    return "restore-plans";
  }

  @Override
  public List<Resource.Route> routes() {
    return List.of(
        new Resource.Route(
            HandlerType.POST, "/restore-plans", "the restore was not planned", this::plan));
  }

  private void plan(Context exchange) {
    NamespacePlan.Request request = request(Json.read(exchange, Wanted.class));
    VolumeLookup lookup = api.lookup();
    NamespacePlan plan = restores.plan(request, it -> lookup.claim(it).isPresent());
    AuditLog.noteRoutine(exchange);
    Json.respond(
        exchange,
        200,
        Json.TYPE,
        new PlanJson(plan.steps().stream().map(StepJson::of).toList(), plan.warnings()));
  }

  private static NamespacePlan.Request request(Wanted wanted) {
    String namespace = Objects.toString(wanted.namespace(), "");
    if (!namespace.matches("[a-z0-9][-a-z0-9]{0,62}")) {
      throw Checks.invalid("invalid namespace '%s': expected a name such as shop", namespace);
    }
    return new NamespacePlan.Request(
        namespace,
        Objects.toString(wanted.target(), ""),
        LabelSelector.parse(Objects.toString(wanted.selector(), ""))
            .orElseThrow(
                () ->
                    Checks.invalid(
                        "invalid selector '%s': use the syntax of kubectl -l", wanted.selector())),
        Stream.ofNullable(wanted.exclude())
            .flatMap(List::stream)
            .map(it -> Objects.toString(it, "").replace(namespace + "/", ""))
            .collect(Collectors.toSet()),
        Objects.toString(wanted.cluster(), ""),
        wanted.backupsOnly());
  }
}
