package io.ashlar.controller.api;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.ashlar.controller.nodes.AgentException;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.state.RefusedException.Kind;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.model.NodeId;
import io.javalin.http.Context;
import io.javalin.http.HandlerType;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Lists and ends the waits for missing replicas after a power loss. */
record PowerLossResource(ApiContext context) implements Resource {
  @Override
  public String name() {
    return "power-loss";
  }

  @Override
  public List<Resource.Route> routes() {
    return List.of(
        new Resource.Route(
            HandlerType.GET, "/power-loss-waits", "the waits were not listed", this::list),
        new Resource.Route(
            HandlerType.POST,
            "/volumes/{volume}/stop-waiting",
            "the wait was not ended",
            this::stop));
  }

  @JsonInclude(JsonInclude.Include.NON_NULL)
  private record Item(
      String id, String name, List<String> missingNodes, Long secondsLeft, boolean inUse) {}

  private record Page(List<Item> items) {}

  private record Outcome(boolean stopped, List<String> missingNodes) {}

  List<Finding> findings() {
    return PowerLossFindings.of(waits(), context.volumes()::displayName, Instant.now());
  }

  private List<VolumeWait> waits() {
    VolumeWait.Detector detector =
        new VolumeWait.Detector(context.statsOfAllNodes(), context.cluster().nodes()::isReachable);
    return context.cluster().volumes().cached().values().stream()
        .flatMap(volume -> detector.of(volume).stream())
        .toList();
  }

  private void list(Context exchange) {
    Requests.requireOnly(exchange, Set.of());
    VolumeLookup lookup = context.volumes();
    List<Item> items =
        waits().stream()
            .map(
                it ->
                    new Item(
                        it.volume().id().value(),
                        lookup.displayName(it.volume()),
                        it.missing(),
                        it.left().map(Duration::toSeconds).orElse(null),
                        it.inUse()))
            .sorted(Comparator.comparing(Item::name))
            .toList();
    Json.answer(exchange, 200, Json.TYPE, new Page(items));
  }

  private void stop(Context exchange) {
    Requests.requireOnly(exchange, Set.of());
    VolumeRecord volume = context.volumes().require(exchange.pathParam("volume")).value();
    AuditLog.noteVolume(exchange, volume.id().value());
    List<NodeId> nodes = volume.indexTerms().stream().distinct().map(NodeId::new).toList();
    Optional<List<String>> ended =
        new VolumeWait.Detector(context.stats().of(nodes), context.cluster().nodes()::isReachable)
            .of(volume)
            .map(this::stop);
    nodes.forEach(context.stats()::invalidate);
    List<String> missing = ended.orElse(List.of());
    Json.answer(exchange, 200, Json.TYPE, new Outcome(ended.isPresent(), missing));
  }

  private List<String> stop(VolumeWait wait) {
    if (wait.volume().operations().fencing().isPresent()) {
      throw new RefusedException(Kind.IN_PROGRESS, "the previous node is still being fenced");
    }
    NodeId node = wait.node();
    if (wait.volume().attachedTo(node) && !context.cluster().nodes().isReachable(node)) {
      throw new RefusedException(
          Kind.WRONG_STATE,
          "it is attached to node %s, which is unreachable; first move its pod, or without"
              + " Kubernetes run 'ashlar volume detach %s --force'",
          node,
          wait.volume().id());
    }
    try {
      return context.cluster().agents().stopWaiting(node, wait.volume().id());
    } catch (AgentException failed) {
      Kind kind =
          switch (failed.kind()) {
            case OVER -> Kind.IN_PROGRESS;
            case UNREACHABLE -> Kind.UNREACHABLE;
            case REFUSED, FAILED -> Kind.WRONG_STATE;
          };
      throw new RefusedException(kind, "%s", failed.getMessage());
    }
  }
}
