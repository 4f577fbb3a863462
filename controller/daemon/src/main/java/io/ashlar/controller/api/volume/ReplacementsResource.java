package io.ashlar.controller.api.volume;

import io.ashlar.controller.api.context.ApiServices;
import io.ashlar.controller.api.context.Scope;
import io.ashlar.controller.api.http.AuditLog;
import io.ashlar.controller.api.http.Json;
import io.ashlar.controller.api.http.Resource;
import io.ashlar.controller.api.http.Resource.Route;
import io.ashlar.controller.cluster.request.Checks;
import io.ashlar.controller.cluster.tenancy.DataRoute;
import io.ashlar.controller.protection.BackupContext;
import io.ashlar.controller.protection.RestoreOverClaim;
import io.ashlar.controller.protection.Restores;
import io.ashlar.controller.state.BackupRecord;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.status.operation.Operation;
import io.ashlar.controller.volume.ClaimName;
import io.javalin.http.Context;
import io.javalin.http.HandlerType;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** {@code /replacements}: restores under a claim that exists. */
public record ReplacementsResource(ApiServices context) implements Resource {
  private record NewReplacement(String trashed, String backup, String claim, String keySecret) {}

  @Override
  public String name() {
    return "replacements";
  }

  @Override
  public List<Route> routes() {
    return List.of(
        new Route(
                HandlerType.POST,
                "/replacements",
                "the claim's data was not replaced",
                this::create)
            .alsoForTenants());
  }

  private void create(Context exchange) {
    NewReplacement wanted = Json.read(exchange, NewReplacement.class);
    if ((wanted.trashed() == null) == (wanted.backup() == null)) {
      throw Checks.invalid("give either 'trashed' or 'backup'");
    }
    Scope scope = Scope.of(exchange);
    VolumeRecord displaced =
        wanted.backup() == null ? fromTrash(wanted, scope) : fromBackup(wanted, scope);
    AuditLog.noteVolume(exchange, displaced.id().value());
    Json.respond(
        exchange,
        200,
        Json.TYPE,
        OperationJson.of(context.operations().begun(displaced, Operation.Kind.REPLACE)));
  }

  private VolumeRecord fromTrash(NewReplacement wanted, Scope scope) {
    if (wanted.keySecret() != null) {
      throw Checks.invalid("'keySecret' applies only to a backup");
    }
    VolumeRecord volume = scope.trashed(wanted.trashed());
    return context
        .services()
        .trash()
        .replace(
            volume.id().value(),
            Optional.ofNullable(wanted.claim())
                .map(it -> scope.newClaim(DataRoute.REPLACE, it, volume)));
  }

  private VolumeRecord fromBackup(NewReplacement wanted, Scope scope) {
    BackupContext backups =
        context.backups().orElseThrow(() -> Checks.invalid("this controller serves no backups"));
    BackupRecord backup = scope.backup(wanted.backup());
    String keySecret = Objects.requireNonNullElse(wanted.keySecret(), "");
    scope.requireAdminFor(!keySecret.isEmpty(), "a key Secret");
    if (wanted.claim() == null) {
      throw Checks.invalid("'claim' is missing");
    }
    ClaimName claim =
        ClaimName.parse(
            scope.newClaim(DataRoute.REPLACE, wanted.claim(), backup),
            backup.manifest().volume().namespace());
    return new RestoreOverClaim(
            new Restores(backups),
            context.services().replacements(),
            context.services().records(),
            backups.environment())
        .begin(backup, claim, keySecret);
  }
}
