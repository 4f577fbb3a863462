package io.ashlar.cli.claim;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ashlar.cli.support.ExitCodes;
import io.ashlar.cli.support.Failure;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Binds a claim name to another PersistentVolume. A claim's volume is immutable, so the claim is
 * deleted and created again. No operation lets Kubernetes reclaim a volume, and each can be
 * repeated after an interruption at any point.
 */
public record ClaimBinding(ObjectApi api) {
  public static final String RETAIN = "Retain";

  private static final String POLICY = "persistentVolumeReclaimPolicy";
  private static final String HELD = "ashlar.io/held";

  /** Kubernetes' notes on the binding and provisioning of one particular volume. */
  private static final Pattern BINDING_ANNOTATION =
      Pattern.compile("(pv|volume|volume\\.beta)\\.kubernetes\\.io/.*|" + Pattern.quote(HELD));

  /** A manifest that creates the claim again. */
  public static ObjectNode manifestOf(JsonNode claim) {
    ObjectNode manifest =
        ObjectApi.object().put("apiVersion", "v1").put("kind", "PersistentVolumeClaim");
    ObjectNode metadata = claim.path("metadata").deepCopy();
    metadata.retain("namespace", "name", "labels", "annotations", "ownerReferences");
    metadata
        .withObject("/annotations")
        .properties()
        .removeIf(it -> BINDING_ANNOTATION.matcher(it.getKey()).matches());
    manifest.set("metadata", metadata);
    ObjectNode spec = claim.path("spec").deepCopy();
    // Without a class, admission would add the default one.
    manifest.set("spec", spec.put("storageClassName", spec.path("storageClassName").asText()));
    return manifest;
  }

  /** Empty if it names none. */
  public static String volumeOf(JsonNode claim) {
    return claim.at("/spec/volumeName").asText();
  }

  public static String volumePath(String volume) {
    return "/api/v1/persistentvolumes/" + volume;
  }

  public static String reclaimPolicy(JsonNode volume) {
    return volume.path("spec").path(POLICY).asText();
  }

  public JsonNode volume(String name) throws Failure, Pending, InterruptedException {
    return api.find(volumePath(name))
        .filter(it -> !ObjectApi.isTerminating(it))
        .orElseThrow(() ->
            new Failure(
                ExitCodes.FAILED,
                "PersistentVolume %s has been deleted".formatted(name),
                "Check the claim and its volumes with 'kubectl get pv'."));
  }

  public void retain(String volume) throws Failure, Pending, InterruptedException {
    setPolicy(volume(volume), RETAIN);
  }

  /**
   * Sets the reclaim policy once the volume's status shows it bound to the claim. Provisioners
   * delete a volume whose status still says Released.
   */
  public void setReclaimPolicy(ClaimId id, String volumeName, String policy)
      throws Failure, Pending, InterruptedException {
    JsonNode volume = volume(volumeName);
    if (!isSettled(id, volume)) {
      throw Pending.waitingFor("claim " + id + " to bind");
    }
    setPolicy(volume, policy);
  }

  private void setPolicy(JsonNode volume, String policy)
      throws Failure, Pending, InterruptedException {
    if (!reclaimPolicy(volume).equals(policy)) {
      ObjectNode patch = ObjectApi.object();
      patch.withObject("/spec").put(POLICY, policy);
      api.patch(volumePath(ObjectApi.name(volume)), volume, patch);
    }
  }

  /**
   * Deletes the claim and keeps its volume. Kubernetes holds this up while a pod uses the claim.
   */
  public void release(ClaimId id) throws Failure, Pending, InterruptedException {
    Optional<JsonNode> claim = api.find(id.path());
    if (claim.isPresent()) {
      release(id, claim.get());
    }
  }

  private void release(ClaimId id, JsonNode claim) throws Failure, Pending, InterruptedException {
    if (!volumeOf(claim).isEmpty()) {
      Optional<JsonNode> volume = api.find(volumePath(volumeOf(claim)));
      if (volume.isPresent() && isBoundTo(volume.get(), claim)) {
        setPolicy(volume.get(), RETAIN);
      }
    }
    api.delete(id.path(), claim);
    Optional<JsonNode> left = api.find(id.path());
    if (left.isPresent()) {
      throw Pending.waitingFor(
          "the deletion of claim %s, with the finalizers %s"
              .formatted(id, left.get().at("/metadata/finalizers")));
    }
  }

  /**
   * Makes the claim name a volume that is reserved for another claim, if only for a deleted one.
   * The claim stays Pending until {@link #bind}, so no pod can use it and nothing else can take its
   * name.
   *
   * @param replaced the only other volume that an existing claim of this name may have
   */
  public void hold(JsonNode manifest, String volume, String replaced)
      throws Failure, Pending, InterruptedException {
    ClaimId id = ClaimId.of(manifest.path("metadata"));
    Optional<JsonNode> existing = findExpected(id, List.of(volume, replaced));
    if (existing.isPresent()) {
      if (hasVolume(existing.get(), volume)) {
        return;
      }
      release(id, existing.get());
    }
    ObjectNode claim = manifest.deepCopy();
    claim.withObject("/spec").put("volumeName", volume);
    claim
        .withObject("/metadata/annotations")
        .put(HELD, "kubectl ashlar is changing this claim's volume");
    api.create(id.collection("persistentvolumeclaims"), claim);
  }

  /** The claim, if it exists. Fails if something else has taken its name while that was free. */
  public Optional<JsonNode> findExpected(ClaimId id, List<String> volumes)
      throws Failure, Pending, InterruptedException {
    Optional<JsonNode> claim = api.find(id.path());
    if (claim.isPresent() && !volumes.contains(volumeOf(claim.get()))) {
      throw new Failure(
          ExitCodes.FAILED,
          "claim %s was recreated with a volume other than %s".formatted(id, volumes.getFirst()),
          "The earlier volumes are kept. Stop what uses the new claim, save its data if it has any,"
              + " delete it, and repeat the command.");
    }
    return claim;
  }

  /** Whether the claim names the volume and is not being deleted. */
  public static boolean hasVolume(JsonNode claim, String volume) {
    return volumeOf(claim).equals(volume) && !ObjectApi.isTerminating(claim);
  }

  /** Like {@link #hold}, then binds the claim. The volume is left with the policy Retain. */
  public void bind(JsonNode manifest, String volumeName, String replaced)
      throws Failure, Pending, InterruptedException {
    ClaimId id = ClaimId.of(manifest.path("metadata"));
    requireAvailable(volumeName, List.of(id));
    hold(manifest, volumeName, replaced);
    JsonNode claim = api.find(id.path()).orElseThrow(() -> Pending.waitingFor("claim " + id));
    JsonNode volume = volume(volumeName);
    if (!isBoundTo(volume, claim)) {
      ObjectNode patch = ObjectApi.object();
      patch
          .withObject("/spec")
          .put(POLICY, RETAIN)
          .withObject("/claimRef")
          .put("namespace", id.namespace())
          .put("name", id.name())
          .put("uid", claim.at("/metadata/uid").asText())
          .putNull("resourceVersion");
      api.patch(volumePath(volumeName), volume, patch);
    }
    if (claim.at("/metadata/annotations").has(HELD)) {
      // The change also makes Kubernetes bind the claim now, and not at its next resync.
      ObjectNode patch = ObjectApi.object();
      patch.withObject("/metadata/annotations").putNull(HELD);
      api.patch(id.path(), claim, patch);
    }
    if (!isSettled(id, volume(volumeName))) {
      throw Pending.waitingFor("claim " + id + " to bind");
    }
  }

  /** Fails if the volume is bound to an existing claim other than these. */
  public void requireAvailable(String volumeName, List<ClaimId> allowed)
      throws Failure, Pending, InterruptedException {
    JsonNode volume = volume(volumeName);
    JsonNode reference = volume.at("/spec/claimRef");
    ClaimId holder = ClaimId.of(reference);
    if (reference.isObject()
        && !allowed.contains(holder)
        && api.find(holder.path()).filter(it -> isBoundTo(volume, it)).isPresent()) {
      throw new Failure(
          ExitCodes.FAILED,
          "PersistentVolume %s is bound to claim %s".formatted(volumeName, holder),
          "Check that the volume's reclaim policy is Retain, delete that claim, and repeat the"
              + " command.");
    }
  }

  private boolean isSettled(ClaimId id, JsonNode volume)
      throws Failure, Pending, InterruptedException {
    return isBound(volume)
        && api.find(id.path())
            .filter(it -> isBound(it) && isBoundTo(volume, it) && !ObjectApi.isTerminating(it))
            .isPresent();
  }

  public static boolean isBound(JsonNode claimOrVolume) {
    return claimOrVolume.at("/status/phase").asText().equals("Bound");
  }

  private static boolean isBoundTo(JsonNode volume, JsonNode claim) {
    return volume.at("/spec/claimRef/uid").equals(claim.at("/metadata/uid"));
  }
}
