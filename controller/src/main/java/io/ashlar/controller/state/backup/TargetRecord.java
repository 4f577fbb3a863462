package io.ashlar.controller.state.backup;

import static java.util.Objects.requireNonNullElse;

import io.ashlar.model.StoredAs;

/**
 * A backup target and the outcome of its last listing. Users write only the spec.
 *
 * @param observed fingerprint of the spec that was listed; clearing it requests a listing
 * @param initialized the location at which the repository was seen; it is never created there again
 */
public record TargetRecord(
    @StoredAs("spec") TargetSpec spec,
    @StoredAs(value = "observed", since = 2) String observed,
    @StoredAs(value = "initialized", since = 2) String initialized,
    @StoredAs("available") Boolean available,
    @StoredAs(value = "message", since = 2) String message) {
  public TargetRecord {
    observed = requireNonNullElse(observed, "");
    initialized = requireNonNullElse(initialized, "");
    message = requireNonNullElse(message, "");
    available = requireNonNullElse(available, false);
  }

  public static TargetRecord of(TargetSpec spec) {
    return new TargetRecord(spec, "", "", false, "");
  }

  public boolean pending() {
    return !observed.equals(spec.fingerprint());
  }

  public TargetRecord toBeListed(TargetSpec next) {
    return new TargetRecord(next, "", initialized, available, message);
  }

  public TargetRecord listed(String warning) {
    return new TargetRecord(spec, spec.fingerprint(), spec.location(), true, warning);
  }

  public TargetRecord failed(String why) {
    return new TargetRecord(spec, spec.fingerprint(), initialized, false, why);
  }
}
