package io.ashlar.controller.api.cluster;

import io.ashlar.controller.api.context.ApiServices;
import io.ashlar.controller.api.http.AuditLog;
import io.ashlar.controller.api.http.Json;
import io.ashlar.controller.api.http.Requests;
import io.ashlar.controller.api.http.Resource;
import io.ashlar.controller.cluster.request.Checks;
import io.ashlar.controller.metadata.Records.Versioned;
import io.ashlar.controller.recovery.ClaimManifests;
import io.ashlar.controller.recovery.ClusterRecovery;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.model.NodeId;
import io.javalin.http.Context;
import io.javalin.http.HandlerType;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** {@code /recovery}. */
public record RecoveryResource(ApiServices context) implements Resource {
  @Override
  public String name() {
    return "recovery";
  }

  @Override
  public List<Resource.Route> routes() {
    return List.of(
        new Resource.Route(
            HandlerType.GET,
            "/recovery",
            "the recovery was not planned",
            exchange -> Json.respond(exchange, 200, Json.TYPE, recovery().plan(scope(exchange)))),
        new Resource.Route(
            HandlerType.POST, "/recovery", "the recovery did not finish", this::apply),
        new Resource.Route(
            HandlerType.POST, "/recovery/discard", "nothing was discarded", this::discard),
        new Resource.Route(
            HandlerType.PUT,
            "/recovery/cluster-id",
            "the cluster's id was not changed",
            this::setClusterId),
        new Resource.Route(
            HandlerType.POST,
            "/recovery/declare-restore",
            "the restore was not declared",
            this::declareRestore),
        new Resource.Route(
            HandlerType.POST,
            "/recovery/confirm-time",
            "the time was not confirmed",
            this::confirmTime),
        new Resource.Route(
            HandlerType.POST,
            "/recovery/hand-over",
            "the history was not handed over",
            this::handOver),
        new Resource.Route(
            HandlerType.GET,
            "/recovery/manifests",
            "the manifests were not generated",
            this::manifests));
  }

  /** The body of a POST; both lists are optional. */
  record Request(List<String> lostNodes, List<String> volumes) {
    ClusterRecovery.Scope scope() {
      try {
        return new ClusterRecovery.Scope(
            values(lostNodes).map(NodeId::new).collect(Collectors.toSet()),
            values(volumes).collect(Collectors.toSet()));
      } catch (IllegalArgumentException invalid) {
        throw new RefusedException(RefusedException.Kind.INVALID, "%s", invalid.getMessage());
      }
    }

    private static Stream<String> values(List<String> list) {
      return Stream.ofNullable(list).flatMap(List::stream).map(it -> Objects.toString(it, ""));
    }
  }

  private ClusterRecovery recovery() {
    return new ClusterRecovery(context.cluster(), context.services().ports().keys().cluster());
  }

  private static ClusterRecovery.Scope scope(Context exchange) {
    Requests.requireOnly(exchange, Set.of("lostNode", "volume"));
    return new Request(exchange.queryParams("lostNode"), exchange.queryParams("volume")).scope();
  }

  private void apply(Context exchange) {
    Requests.requireOnly(exchange, Set.of());
    Json.respond(
        exchange, 200, Json.TYPE, recovery().apply(Json.read(exchange, Request.class).scope()));
  }

  private record Discard(List<String> volumes) {}

  private void discard(Context exchange) {
    Requests.requireOnly(exchange, Set.of());
    Set<String> ids =
        new Request(null, Json.read(exchange, Discard.class).volumes()).scope().volumes();
    Json.respond(exchange, 200, Json.TYPE, new Discard(recovery().discard(ids)));
  }

  private record ClusterId(String id) {}

  private void setClusterId(Context exchange) {
    Requests.requireOnly(exchange, Set.of());
    ClusterId wanted = Json.read(exchange, ClusterId.class);
    if (context.clusterIds().isEmpty()) {
      throw new RefusedException(
          RefusedException.Kind.WRONG_STATE, "this server registers no nodes");
    }
    context.clusterIds().get().set(Objects.toString(wanted.id(), ""));
    Json.respond(exchange, 200, Json.TYPE, wanted);
  }

  private record DeclaredRestore(int era) {}

  private void declareRestore(Context exchange) {
    Requests.requireOnly(exchange, Set.of());
    Json.respond(
        exchange, 200, Json.TYPE, new DeclaredRestore(context.cluster().clock().declareRestore()));
  }

  private record NewHandOver(String namespace) {}

  private record HandOver(String namespace, String until) {}

  private void handOver(Context exchange) {
    String namespace = Json.read(exchange, NewHandOver.class).namespace();
    if (namespace == null || !namespace.matches("[a-z0-9][-a-z0-9]{0,62}")) {
      throw Checks.invalid("'%s' is not the name of a namespace", namespace);
    }
    AuditLog.noteName(exchange, "namespace", namespace);
    Instant until = context.backups().orElseThrow().ownership().handOver(namespace);
    Json.respond(exchange, 200, Json.TYPE, new HandOver(namespace, until.toString()));
  }

  private record ConfirmedTime(String time) {}

  private void confirmTime(Context exchange) {
    Requests.requireOnly(exchange, Set.of());
    Instant time = context.services().ports().trustedTime().orElseThrow().confirm();
    Json.respond(exchange, 200, Json.TYPE, new ConfirmedTime(time.toString()));
  }

  private void manifests(Context exchange) {
    Requests.requireOnly(exchange, Set.of("storageClass", "keySecret", "volume"));
    List<String> ids = exchange.queryParams("volume");
    List<VolumeRecord> volumes =
        ids.isEmpty()
            ? context.cluster().volumes().list().stream().map(Versioned::value).toList()
            : ids.stream().distinct().map(id -> context.lookup().require(id).value()).toList();
    ClaimManifests manifests =
        new ClaimManifests(
            Requests.query(exchange, "storageClass").orElse(""),
            Requests.query(exchange, "keySecret"));
    Json.respond(exchange, 200, Json.TYPE, manifests.of(volumes));
  }
}
