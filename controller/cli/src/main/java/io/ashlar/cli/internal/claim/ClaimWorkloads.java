package io.ashlar.cli.internal.claim;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ashlar.cli.internal.ExitCodes;
import io.ashlar.cli.internal.Failure;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.regex.Pattern;

/**
 * Stops and starts the workloads of a claim by scaling them. The caller stores the result of {@link
 * #find} before it stops them, since that overwrites their replica counts.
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
              .noneMatch(
                  it ->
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

  /** Returns once no pod uses the claim. */
  public void stop(List<Workload> workloads) throws Failure, Pending, InterruptedException {
    for (Workload workload : workloads) {
      Optional<JsonNode> object = api.find(path(workload));
      if (object.isPresent() && replicas(object.get()) > workload.stoppedReplicas()) {
        // In one patch, or the StatefulSet would delete the claims of the pods that it stops.
        ObjectNode patch = ObjectApi.object();
        patch.withObject("/spec").put("replicas", workload.stoppedReplicas());
        if (deletesClaims(object.get())) {
          patch.withObject(RETENTION).put("whenScaled", "Retain");
        }
        api.patch(path(workload), object.get(), patch);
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

  /** Keeps a replica count that has been changed since {@link #stop}. */
  public void start(List<Workload> workloads) throws Failure, Pending, InterruptedException {
    for (Workload workload : workloads) {
      Optional<JsonNode> object = api.find(path(workload));
      if (object.isEmpty()) {
        continue;
      }
      ObjectNode patch = ObjectApi.object();
      if (replicas(object.get()) == workload.stoppedReplicas()) {
        patch.withObject("/spec").put("replicas", workload.replicas());
      }
      if (workload.deletesClaims() && !deletesClaims(object.get())) {
        patch.withObject(RETENTION).put("whenScaled", "Delete");
      }
      if (!patch.isEmpty()) {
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
          found.add(
              new Workload(
                  kind,
                  ObjectApi.name(object),
                  replicas(object),
                  stopped.getAsInt(),
                  deletesClaims(object)));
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

  private static JsonNode controller(JsonNode object) {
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
