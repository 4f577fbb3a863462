package io.ashlar.controller.api.cluster;

import io.ashlar.controller.api.context.ApiServices;
import io.ashlar.controller.api.context.Scope;
import io.ashlar.controller.api.http.Json;
import io.ashlar.controller.api.http.Requests;
import io.ashlar.controller.api.http.Resource;
import io.ashlar.controller.state.BackupRecord;
import io.ashlar.controller.status.ChecklistService;
import io.ashlar.controller.status.Status;
import io.ashlar.controller.status.StatusService;
import io.ashlar.controller.status.usage.UsageService;
import io.javalin.http.Context;
import io.javalin.http.HandlerType;
import java.util.List;
import java.util.Set;

/** Whether the data is safe, what is wrong, and what to do about it. */
public record StatusResource(ApiServices context) implements Resource {
  @Override
  public String name() {
    return "status";
  }

  @Override
  public List<Resource.Route> routes() {
    return List.of(
        new Resource.Route(
            HandlerType.GET, "/checklist", "the checklist was not read", this::checklist),
        new Resource.Route(HandlerType.GET, "/usage", "the usage was not read", this::usage)
            .alsoForTenants(),
        new Resource.Route(HandlerType.GET, "/status", "the status was not read", this::get)
            .alsoForTenants());
  }

  private void checklist(Context exchange) {
    Requests.requireOnly(exchange, Set.of());
    ChecklistService service =
        new ChecklistService(
            context.cluster(),
            context.status(),
            context.lookup(),
            context.services().ports().trash(),
            context.backups(),
            context.keyCopies());
    Json.respond(exchange, 200, Json.TYPE, service.check());
  }

  private void usage(Context exchange) {
    Requests.requireOnly(exchange, Set.of());
    Scope scope = Scope.of(exchange);
    UsageService usage = new UsageService(context.cluster());
    List<BackupRecord> backups =
        context.backups().stream()
            .flatMap(it -> it.backups().list().stream())
            .filter(scope::sees)
            .toList();
    Json.respond(
        exchange,
        200,
        Json.TYPE,
        scope.isTenant() ? usage.of(scope::sees, backups) : usage.ofCluster(backups));
  }

  private void get(Context exchange) {
    Requests.requireOnly(exchange, Set.of());
    StatusService status = context.status();
    Scope scope = Scope.of(exchange);
    Status report =
        scope.isTenant() ? status.reportOn(scope::sees, scope.namespaces()) : status.report();
    Json.respond(exchange, 200, Json.TYPE, report.abbreviated());
  }
}
