package io.ashlar.controller.sim;

import io.ashlar.controller.kubernetes.declared.OperationSpec;
import io.ashlar.controller.kubernetes.declared.OperationStatus;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;

/** An {@code AshlarOperation} in Git, which a tool applies again and again. */
record OperationManifest(ModelSite site, String namespace, String name, OperationSpec spec) {
  /**
   * @param verb one of the parts of an {@link OperationSpec}
   */
  static OperationManifest of(ModelSite site, Record verb) {
    return of(site, verb, site.now());
  }

  static OperationManifest of(ModelSite site, Record verb, long requestedMillis) {
    return new OperationManifest(
        site,
        ModelSite.NAMESPACE,
        site.newName("operation"),
        new OperationSpec(
            Instant.ofEpochMilli(requestedMillis).toString(),
            verb instanceof OperationSpec.Rewind it ? it : null,
            verb instanceof OperationSpec.Replace it ? it : null,
            verb instanceof OperationSpec.Restore it ? it : null,
            verb instanceof OperationSpec.Branch it ? it : null,
            verb instanceof OperationSpec.RestoreClaims it ? it : null));
  }

  OperationManifest renamed() {
    return new OperationManifest(site, namespace, site.newName("operation"), spec);
  }

  OperationManifest in(String other) {
    return new OperationManifest(site, other, name, spec);
  }

  void apply() {
    site.resources.apply(OperationSpec.KIND, namespace, name, spec);
  }

  void delete() {
    site.resources.delete(OperationSpec.KIND, namespace, name);
  }

  /** It loses its status. */
  void recreate() {
    delete();
    apply();
  }

  Optional<OperationStatus> status() {
    return site.resources.status(OperationSpec.KIND, namespace, name);
  }

  boolean isFinished() {
    return status().filter(it -> !Set.of("Pending", "Running").contains(it.phase())).isPresent();
  }

  /** Applies it, and waits for its outcome. */
  OperationStatus run() {
    apply();
    site.await("the outcome of " + spec, this::isFinished);
    return status().orElseThrow();
  }
}
