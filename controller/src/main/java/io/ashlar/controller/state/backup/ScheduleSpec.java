package io.ashlar.controller.state.backup;

import static io.ashlar.model.Invariants.require;
import static java.util.Objects.requireNonNullElse;

import io.ashlar.model.LabelSelector;
import io.ashlar.model.StoredAs;
import java.util.List;

/**
 * A schedule of backups, or of snapshots if it has no target. docs/guides/backup.md describes the
 * fields.
 */
public record ScheduleSpec(
    @StoredAs(value = "cron", since = 2) String cron,
    @StoredAs(value = "timeZone", since = 2) String timeZone,
    @StoredAs(value = "target", since = 2) String target,
    @StoredAs(value = "namespace", since = 2) String namespace,
    @StoredAs(value = "selector", since = 2) String selector,
    @StoredAs(value = "volumes", since = 2) List<String> volumes,
    @StoredAs("group") Boolean group,
    @StoredAs("keep") Integer keep,
    @StoredAs("suspend") Boolean suspend) {
  private static final int KEEP_MAX = 900;

  public ScheduleSpec {
    cron = requireNonNullElse(cron, "");
    timeZone = requireNonNullElse(timeZone, "");
    target = requireNonNullElse(target, "");
    namespace = requireNonNullElse(namespace, "");
    selector = requireNonNullElse(selector, "");
    volumes = requireNonNullElse(volumes, List.of());
    group = requireNonNullElse(group, false);
    suspend = requireNonNullElse(suspend, false);
    keep = requireNonNullElse(keep, 7);
    volumes = List.copyOf(volumes);
  }

  /** Not in the constructor: an invalid custom resource stays readable, to show its error. */
  public void validate() {
    var _ = times().nextMillis(0);
    require(keep >= 1 && keep <= KEEP_MAX, "keep must be from 1 to %s", KEEP_MAX);
    require(
        LabelSelector.parse(selector).isPresent(),
        "invalid selector '%s': use the syntax of kubectl -l",
        selector);
    require(
        selectsClaims() == volumes.isEmpty(),
        "select either claims (namespace, selector) or volumes (names, or * for all)");
  }

  public boolean selectsClaims() {
    return !(namespace + selector).isBlank();
  }

  public Cron times() {
    return Cron.parse(cron, timeZone.isEmpty() ? "UTC" : timeZone);
  }
}
