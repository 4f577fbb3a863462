package io.ashlar.cli.claim;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ashlar.cli.support.ExitCodes;
import io.ashlar.cli.support.Failure;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Stops and starts the workloads of a claim by scaling them. Unlike a rewind, a migration deletes
 * the claim, which a running StatefulSet would create again.
 */
public record ClaimWorkloads(ObjectApi api, ClaimId claim) {
  private static final List<String> KINDS = List.of("StatefulSet", "Deployment", "ReplicaSet");
  private static final String RETENTION = "/spec/persistentVolumeClaimRetentionPolicy";

  /** The pods that use the claim and have not finished. */
  public List<JsonNode> pods() throws Failure, Pending, InterruptedException {
    return allPods().stream().filter(pod -> !isFinished(pod)).toList();
  }

  /** The workloads that want a pod on the claim, except those that an operator would scale back. */
  public List<Workload> find() throws Failure, Pending, InterruptedException {
    return scalable().stream().filter(it -> it.replicas() > it.stoppedReplicas()).toList();
  }

  /** The names of the pods that {@link #stop} cannot end. */
  public List<String> unmanagedPods() throws Failure, Pending, InterruptedException {
    List<Workload> workloads = scalable();
    List<String> unmanaged = new ArrayList<>();
    for (JsonNode pod : pods()) {
      JsonNode owner = topController(pod);
      if (!ObjectApi.isTerminating(pod)
          && workloads.stream()
              .noneMatch(it ->
                  it.kind().equals(owner.path("kind").asText())
                      && it.name().equals(owner.path("name").asText()))) {
        unmanaged.add(ObjectApi.name(pod));
      }
    }
    return unmanaged;
  }

  /**
   * @param ownPods those that the caller removes itself
   */
  public void requireStoppable(List<String> ownPods) throws Failure, Pending, InterruptedException {
    List<String> unmanaged = unmanagedPods().stream().filter(it -> !ownPods.contains(it)).toList();
    if (!unmanaged.isEmpty()) {
      throw new Failure(
          ExitCodes.FAILED,
          "claim %s is used by pods that cannot be stopped by scaling: %s"
              .formatted(claim, String.join(", ", unmanaged)),
          "They are bare pods, or belong to a Job, a DaemonSet or an operator. Stop them, repeat"
              + " the command, and start them afterwards.");
    }
  }

  /**
   * Returns once no pod uses the claim.
   *
   * @param scaled those that this step has scaled down before; is added to
   */
  public void stop(List<Workload> workloads, Set<String> scaled)
      throws Failure, Pending, InterruptedException {
    for (Workload workload : workloads) {
      Optional<JsonNode> object = api.find(path(workload));
      if (object.isPresent()) {
        scaleDown(workload, object.get(), scaled);
      }
    }
    for (JsonNode pod : allPods()) {
      if (!isFinished(pod)) {
        throw Pending.waitingFor("pod " + ObjectApi.name(pod) + " to stop");
      }
      // Even a finished pod keeps its claim from being deleted.
      api.delete(claim.collection("pods") + "/" + ObjectApi.name(pod), pod);
    }
  }

  private void scaleDown(Workload workload, JsonNode object, Set<String> scaled)
      throws Failure, Pending, InterruptedException {
    Optional<ScaleDown> before = ScaleDown.of(object);
    ScaleDown next = before.orElse(alone(workload)).with(claim.name(), workload.stoppedReplicas());
    boolean runs = replicas(object) > workload.stoppedReplicas();
    if (runs && scaled.contains(workload.reference())) {
      throw new Failure(
          ExitCodes.FAILED,
          "%s was scaled up again by %s".formatted(workload.reference(), replicasManager(object)),
          "Suspend that for this workload, and repeat the command.");
    }
    if (runs || !before.equals(Optional.of(next))) {
      // In one patch, or the StatefulSet would delete the claims of the pods that it stops.
      ObjectNode patch = next.patch();
      patch.withObject("/spec").put("replicas", Math.min(replicas(object), next.current()));
      if (deletesClaims(object)) {
        patch.withObject(RETENTION).put("whenScaled", "Retain");
      }
      api.patch(path(workload), object, patch);
    }
    scaled.add(workload.reference());
  }

  private ScaleDown alone(Workload workload) {
    return new ScaleDown(
        workload.replicas(),
        workload.deletesClaims(),
        Map.of(claim.name(), workload.stoppedReplicas()));
  }

  private static String replicasManager(JsonNode workload) {
    return workload
        .at("/metadata/managedFields")
        .valueStream()
        .filter(it -> it.at("/fieldsV1/f:spec").has("f:replicas"))
        .map(it -> it.path("manager").asText())
        .findFirst()
        .orElse("another controller");
  }

  /** Keeps a replica count that has been changed since {@link #stop}. */
  public void start(List<Workload> workloads) throws Failure, Pending, InterruptedException {
    for (Workload workload : workloads) {
      Optional<JsonNode> object = api.find(path(workload));
      if (object.isEmpty()) {
        continue;
      }
      // Release 0.3.0 wrote no annotation, and a GitOps tool may have removed it.
      ScaleDown before = ScaleDown.of(object.get()).orElse(alone(workload));
      ScaleDown next = before.without(claim.name());
      ObjectNode patch = next.patch();
      if (replicas(object.get()) == before.current()) {
        patch.withObject("/spec").put("replicas", next.current());
      }
      if (next.claims().isEmpty() && next.deletesClaims() && !deletesClaims(object.get())) {
        patch.withObject(RETENTION).put("whenScaled", "Delete");
      }
      if (ScaleDown.of(object.get()).isPresent() ? !next.equals(before) : patch.has("spec")) {
        api.patch(path(workload), object.get(), patch);
      }
    }
  }

  private List<Workload> scalable() throws Failure, Pending, InterruptedException {
    List<Workload> found = new ArrayList<>();
    for (String kind : KINDS) {
      for (JsonNode object : api.list(Workload.collection(claim, kind))) {
        OptionalInt stopped =
            mounts(object.at("/spec/template")) ? OptionalInt.of(0) : podIndex(object);
        if (stopped.isPresent() && controller(object).isMissingNode()) {
          Optional<ScaleDown> shared = ScaleDown.of(object);
          found.add(
              new Workload(
                  kind,
                  ObjectApi.name(object),
                  Math.max(replicas(object), shared.map(ScaleDown::replicas).orElse(0)),
                  stopped.getAsInt(),
                  shared.map(ScaleDown::deletesClaims).orElse(deletesClaims(object))));
        }
      }
    }
    return found;
  }

  /** A StatefulSet names its claims TEMPLATE-SET-ORDINAL, and stops its highest ordinals first. */
  private OptionalInt podIndex(JsonNode set) {
    for (JsonNode template : set.at("/spec/volumeClaimTemplates")) {
      String prefix = ObjectApi.name(template) + "-" + ObjectApi.name(set) + "-";
      if (claim.name().matches(Pattern.quote(prefix) + "(0|[1-9][0-9]{0,8})")) {
        int index =
            Integer.parseInt(claim.name().substring(prefix.length()))
                - set.at("/spec/ordinals/start").asInt();
        return index < 0 ? OptionalInt.empty() : OptionalInt.of(index);
      }
    }
    return OptionalInt.empty();
  }

  private JsonNode topController(JsonNode pod) throws Failure, Pending, InterruptedException {
    JsonNode owner = controller(pod);
    if (!owner.path("kind").asText().equals("ReplicaSet")) {
      return owner;
    }
    return api.find(Workload.collection(claim, "ReplicaSet") + "/" + owner.path("name").asText())
        .map(ClaimWorkloads::controller)
        .filter(JsonNode::isObject)
        .orElse(owner);
  }

  static JsonNode controller(JsonNode object) {
    return object
        .at("/metadata/ownerReferences")
        .valueStream()
        .filter(it -> it.path("controller").asBoolean())
        .findFirst()
        .orElse(MissingNode.getInstance());
  }

  private List<JsonNode> allPods() throws Failure, Pending, InterruptedException {
    return api.list(claim.collection("pods")).stream().filter(this::mounts).toList();
  }

  private boolean mounts(JsonNode pod) {
    return pod.at("/spec/volumes")
        .valueStream()
        .anyMatch(it -> it.at("/persistentVolumeClaim/claimName").asText().equals(claim.name()));
  }

  private static boolean isFinished(JsonNode pod) {
    return List.of("Succeeded", "Failed").contains(pod.at("/status/phase").asText());
  }

  private static int replicas(JsonNode workload) {
    return workload.at("/spec/replicas").asInt();
  }

  private static boolean deletesClaims(JsonNode workload) {
    return workload.at(RETENTION).path("whenScaled").asText().equals("Delete");
  }

  private String path(Workload workload) {
    return Workload.collection(claim, workload.kind()) + "/" + workload.name();
  }
}
