package io.ashlar.controller.protection.mirror;

import static io.ashlar.model.Invariants.require;

import io.ashlar.controller.cluster.Cluster;
import io.ashlar.controller.cluster.request.Deadline;
import io.ashlar.controller.metadata.Records.Versioned;
import io.ashlar.controller.platform.orchestrator.BackupEnvironment;
import io.ashlar.controller.protection.repository.BackupRecords;
import io.ashlar.controller.protection.repository.Targets;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.state.RefusedException.Kind;
import io.ashlar.controller.state.backup.MirrorRecord;
import io.ashlar.controller.state.backup.MirrorSpec;
import java.util.List;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * Requests about mirrors. They change only the spec, as a user of the custom resource does; {@link
 * MirrorReconciler} does the work.
 */
public record Mirrors(
    Cluster cluster,
    BackupRecords catalog,
    BackupEnvironment environment,
    Targets targets,
    MirrorAdmission admission,
    Supplier<Deadline> deadlines,
    boolean hasClaims) {

  /** From the caches. */
  public List<MirrorStatus> list() {
    return catalog.mirrors.cached().all().stream().map(this::status).toList();
  }

  public MirrorStatus get(String name) {
    return status(stored(name));
  }

  private Versioned<MirrorRecord> stored(String name) {
    return BackupRecords.named(catalog.mirrors, "mirror", name);
  }

  private MirrorStatus status(Versioned<MirrorRecord> stored) {
    return MirrorStatus.of(stored.key(), stored.value(), cluster, catalog);
  }

  /** Creates it, or replaces its spec. */
  public MirrorStatus put(String name, MirrorSpec spec) {
    BackupRecords.requireName("mirror", name);
    spec.validate();
    require(
        hasClaims || !spec.selectsClaims(),
        "there are no claims without Kubernetes: select volumes by name");
    var _ = catalog.target(spec.target());
    return catalog
        .mirrors
        .create(name, MirrorRecord.of(spec))
        .map(this::status)
        .orElseGet(() -> change(name, _ -> spec));
  }

  public MirrorStatus promote(String name, String promotion, boolean partial) {
    MirrorRecord mirror = stored(name).value();
    // No transition would follow, so the caller would take the state as the answer.
    if (mirror.phase() == MirrorRecord.Phase.PRIMARY && !promotion.equals(MirrorSpec.NOW)) {
      var _ = targets.awaitListing(mirror.spec().target(), "promote/" + name, deadlines.get());
      admission.requireOwnDataIsNewest(MirrorVolumes.of(name, mirror.spec(), cluster, environment));
    }
    return change(name, it -> it.promoted(promotion, partial));
  }

  public MirrorStatus demote(String name, boolean resync) {
    return change(name, it -> it.demoted(resync));
  }

  private MirrorStatus change(String name, UnaryOperator<MirrorSpec> change) {
    return status(
        catalog
            .mirrors
            .update(
                stored(name).key(),
                now -> {
                  MirrorSpec spec = change.apply(now.spec());
                  spec.validate();
                  require(
                      spec.target().equals(now.spec().target())
                          && spec.namespace().equals(now.spec().namespace()),
                      "the target and the namespace of a mirror cannot be changed: create another"
                          + " mirror");
                  return now.with(spec);
                })
            .orElseGet(() -> stored(name)));
  }

  /** Its volumes stay. Each standby then advances at its own pace. */
  public void delete(String name) {
    Versioned<MirrorRecord> stored = stored(name);
    if (stored.value().phase() == MirrorRecord.Phase.PROMOTING && !stored.value().stuck()) {
      throw new RefusedException(
          Kind.IN_PROGRESS, "mirror '%s' is promoting its standbys. Retry.", name);
    }
    if (!catalog.mirrors.delete(stored)) {
      throw new RefusedException(Kind.IN_PROGRESS, "mirror '%s' changed meanwhile. Retry.", name);
    }
  }
}
