package io.ashlar.cli.migrate;

import com.fasterxml.jackson.databind.JsonNode;
import io.ashlar.cli.claim.ClaimBinding;
import io.ashlar.cli.claim.ClaimId;
import io.ashlar.cli.claim.ClaimWorkloads;
import io.ashlar.cli.claim.ObjectApi;
import io.ashlar.cli.claim.Pending;
import io.ashlar.cli.support.ExitCodes;
import io.ashlar.cli.support.Failure;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** Checks a request against the cluster and chooses the defaults. Writes nothing. */
record Planner(ObjectApi api, ClaimId id) {
  private static final String DRIVER = "csi.ashlar.io";

  /** Empty if the claim already is where the request wants it. */
  Optional<MigrationState> plan(MigrationRequest request)
      throws Failure, Pending, InterruptedException {
    JsonNode claim = boundClaim();
    JsonNode volume = new ClaimBinding(api).volume(ClaimBinding.volumeOf(claim));
    boolean ashlar = volume.at("/spec/csi/driver").asText().equals(DRIVER);
    String current = claim.at("/spec/storageClassName").asText();
    if (ashlar && (request.storageClass().isEmpty() || request.storageClass().equals(current))) {
      return Optional.empty();
    }
    JsonNode storageClass = storageClass(request.storageClass());
    String policy = ClaimBinding.reclaimPolicy(volume);
    MigrationState state = new MigrationState();
    state.claim = ClaimBinding.manifestOf(claim);
    state.traits = PodTraits.of(new ClaimWorkloads(api, id).pods()).orElse(PodTraits.NONE);
    state.plan =
        new Plan(
            UUID.randomUUID().toString().substring(0, 8),
            new Plan.Source(
                ObjectApi.name(volume), volume.at("/metadata/uid").asText(), policy, ashlar),
            ObjectApi.name(storageClass),
            request.size().isEmpty()
                ? volume.at("/spec/capacity/storage").asText()
                : request.size(),
            !request.size().isEmpty(),
            sectorSize(request, claim, ashlar),
            policy.equals(ClaimBinding.RETAIN)
                ? policy
                : storageClass.path("reclaimPolicy").asText("Delete"));
    return Optional.of(state);
  }

  private JsonNode boundClaim() throws Failure, Pending, InterruptedException {
    JsonNode claim =
        api.find(id.path())
            .orElseThrow(() ->
                new Failure(
                    ExitCodes.NOT_FOUND,
                    "claim %s does not exist".formatted(id),
                    "List the claims with 'kubectl get pvc -A'."));
    if (!ClaimBinding.isBound(claim) || ObjectApi.isTerminating(claim)) {
      throw refusal("it is not bound, or is being deleted", "See 'kubectl describe pvc'.");
    }
    if (claim.at("/metadata/ownerReferences").findValuesAsText("kind").contains("Pod")) {
      throw refusal(
          "it is deleted with its pod", "Change the class in the pod's template instead.");
    }

    return claim;
  }

  private JsonNode storageClass(String wanted) throws Failure, Pending, InterruptedException {
    List<JsonNode> classes =
        api.list("/apis/storage.k8s.io/v1/storageclasses").stream()
            .filter(it -> it.path("provisioner").asText().equals(DRIVER))
            .toList();
    String name = wanted.isEmpty() ? defaultClass(classes) : wanted;
    JsonNode chosen =
        classes.stream()
            .filter(it -> ObjectApi.name(it).equals(name))
            .findFirst()
            .orElseThrow(() ->
                refusal(
                    "there is no Ashlar StorageClass '%s'".formatted(name),
                    "Choose one with --storage-class: "
                        + classes.stream().map(ObjectApi::name).toList()));
    if (chosen.path("parameters").toString().contains("${pvc.name}")) {
      throw refusal(
          "StorageClass %s names a Secret by ${pvc.name}, but the volume is provisioned under a temporary name"
              .formatted(name),
          "Use a class that names the Secret directly, or by an annotation.");
    }
    return chosen;
  }

  private static String defaultClass(List<JsonNode> classes) {
    return classes.stream()
        .filter(it ->
            classes.size() == 1
                || it.at("/metadata/annotations")
                    .path("storageclass.kubernetes.io/is-default-class")
                    .asBoolean())
        .map(ObjectApi::name)
        .findFirst()
        .orElse("ashlar");
  }

  /**
   * Partition tables depend on the sector size, and most drivers have 512 bytes. The copy checks
   * it.
   */
  private static String sectorSize(MigrationRequest request, JsonNode claim, boolean ashlar) {
    boolean guess =
        request.sectorSize().isEmpty()
            && ClaimManifests.isBlock(claim)
            && !ashlar
            && !claim.at("/metadata/labels").has(ClaimManifests.SECTOR_SIZE);
    return guess ? "512" : request.sectorSize();
  }

  private Failure refusal(String reason, String remedy) {
    return new Failure(
        ExitCodes.FAILED, "cannot migrate claim %s: %s".formatted(id, reason), remedy);
  }
}
