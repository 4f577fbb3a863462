package io.ashlar.controller.protection.restore;

import static io.ashlar.model.Invariants.require;

import io.ashlar.controller.cluster.parameter.LabelParameters;
import io.ashlar.controller.cluster.parameter.ParameterLocks;
import io.ashlar.controller.cluster.request.VolumeRecords;
import io.ashlar.controller.cluster.tenancy.DataAccess;
import io.ashlar.controller.platform.ClaimObjects;
import io.ashlar.controller.platform.orchestrator.BackupEnvironment;
import io.ashlar.controller.platform.orchestrator.ClaimClass;
import io.ashlar.controller.protection.branch.BranchClaims;
import io.ashlar.controller.protection.repository.Manifests;
import io.ashlar.controller.protection.restore.volume.RestoreVolumes;
import io.ashlar.controller.state.BackupRecord;
import io.ashlar.controller.state.ClaimTemplate;
import io.ashlar.controller.state.HelmOwnership;
import io.ashlar.controller.state.OriginalClaim;
import io.ashlar.controller.state.VolumeKeys;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.state.VolumeUse;
import io.ashlar.controller.volume.VolumeRequest;
import io.ashlar.labels.ClaimMetadata;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * Restores a backup to a new volume with a claim. The claim is bound at once; its pods wait until
 * the volume is complete, or promoted.
 */
public record RestoreToClaim(
    RestoreVolumes restores,
    VolumeRecords records,
    BackupEnvironment environment,
    Optional<ClaimObjects> objects) {
  static final String NAME_PREFIX = "restored-";

  private static final Pattern CLAIM =
      Pattern.compile("([a-z0-9][-a-z0-9]{0,62})[/:]([a-z0-9][-.a-z0-9]{0,252})");

  /** The name of the volume, if the request gives none. The same for a repeated request. */
  public String volumeName(String pointId, String claim) {
    return IntStream.iterate(0, turn -> turn + 1)
        .mapToObj(turn ->
            NAME_PREFIX + VolumeKeys.ofName(pointId + " " + claim.replace(':', '/') + " " + turn))
        .filter(name ->
            records.findByIdOrName(name).filter(it -> hasLostItsClaim(it.value())).isEmpty())
        .findFirst()
        .orElseThrow();
  }

  /** Such a volume has the writes of an earlier claim, and not the backup's data. */
  private boolean hasLostItsClaim(VolumeRecord volume) {
    return volume.deleted()
        || (volume.spec().claim().isPresent()
            && objects().flatMap(it -> it.templateOf(volume)).isEmpty());
  }

  /**
   * Idempotent. Creates no volume if the claim exists already, or would not be admitted.
   *
   * @param request its parameters override those of the class, unless they are locked
   */
  public VolumeRecord restore(
      VolumeRequest request,
      BackupRecord backup,
      String claim,
      String storageClass,
      boolean standby,
      String keySecret) {
    return create(
        request,
        new Wanted(claim, storageClass, keySecret, Optional.of(backup), Optional.empty()),
        inClass -> restores.create(inClass, backup, standby, keySecret));
  }

  /** The same for a volume that is filled in another way. */
  public VolumeRecord create(
      VolumeRequest request,
      String claim,
      String storageClass,
      String keySecret,
      Function<VolumeRequest, VolumeRecord> creator) {
    return create(
        request,
        new Wanted(claim, storageClass, keySecret, Optional.empty(), Optional.empty()),
        creator);
  }

  public VolumeRecord create(
      VolumeRequest request, Wanted wanted, Function<VolumeRequest, VolumeRecord> creator) {
    ClaimClass chosen = classOf(request.name(), request.uses().getFirst(), wanted);
    ParameterLocks.requireKeptInClass(chosen.parameters(), request.parameters());
    ClaimObjects claims = objects.orElseThrow();
    new DataAccess(objects)
        .admitNewClaim(chosen.template(), request.name(), request.size().requiredBytes());
    VolumeRecord volume = creator.apply(inClass(request, chosen, wanted.backup()));
    claims.bind(chosen.template(), volume);
    return volume;
  }

  /**
   * A claim that is to be created.
   *
   * @param claim NAMESPACE/NAME
   * @param backup describes the original claim
   * @param former the claim of the same name whose labels and annotations it gets
   */
  public record Wanted(
      String claim,
      String storageClass,
      String keySecret,
      Optional<BackupRecord> backup,
      Optional<Former> former) {}

  /** A claim as it was recorded. */
  public record Former(String namespace, ClaimMetadata metadata) {}

  /** The request for a volume that gets its claim later. Creates nothing. */
  public VolumeRequest inClass(VolumeRequest request, Wanted wanted) {
    return inClass(
        request, classOf(request.name(), request.uses().getFirst(), wanted), wanted.backup());
  }

  private static VolumeRequest inClass(
      VolumeRequest request, ClaimClass chosen, Optional<BackupRecord> backup) {
    Map<String, String> parameters = new TreeMap<>(chosen.parameters());
    backup.ifPresent(it ->
        parameters.putAll(
            LabelParameters.of(
                chosen.template().labels(),
                chosen.parameters(),
                Manifests.basicParameters(it.manifest()))));
    parameters.putAll(request.parameters());
    return VolumeRequest.of(request.name(), request.size(), request.uses().getFirst(), parameters);
  }

  /** The claim of such a volume. Creates nothing. */
  public ClaimTemplate templateFor(VolumeRecord volume, Wanted wanted) {
    return classOf(volume.spec().name(), volume.spec().uses().getFirst(), wanted).template();
  }

  private ClaimClass classOf(String volumeName, VolumeUse use, Wanted wanted) {
    Matcher name = CLAIM.matcher(wanted.claim());
    require(
        name.matches(),
        "invalid claim '%s': expected NAMESPACE/NAME, such as shop/data",
        wanted.claim());
    Optional<Former> returning = wanted.former().filter(it -> it.namespace().equals(name.group(1)));
    ClaimClass chosen =
        environment.claimClass(
            new ClaimClass.Request(
                name.group(1),
                name.group(2),
                wanted.storageClass(),
                volumeName,
                use,
                wanted.keySecret(),
                returning
                    .map(it -> new OriginalClaim(it.metadata()))
                    .or(() ->
                        wanted.backup().flatMap(it -> OriginalClaim.of(it, wanted.claim())))));
    if (wanted.former().isPresent() && returning.isEmpty()) {
      return new ClaimClass(
          BranchClaims.labelledAs(chosen.template(), wanted.former().get().metadata()),
          chosen.parameters());
    }
    if (wanted.backup().isEmpty()) {
      return chosen;
    }
    return new ClaimClass(
        HelmOwnership.restored(chosen.template(), wanted.backup().get()), chosen.parameters());
  }
}
