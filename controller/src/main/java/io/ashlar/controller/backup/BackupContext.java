package io.ashlar.controller.backup;

import io.ashlar.controller.backup.internal.Movers;
import io.ashlar.controller.internal.history.Histories;
import io.ashlar.controller.internal.repository.TargetCredentials;
import io.ashlar.controller.internal.request.Deadline;
import io.ashlar.controller.internal.service.Services;
import io.ashlar.controller.internal.tenancy.Ownership;
import io.ashlar.controller.nodes.NodeChannels;
import io.ashlar.controller.orchestrator.Events;
import io.ashlar.controller.reconcile.Cluster;
import java.time.Duration;

/**
 * The ports that backups, restores, schedules and mirrors work with, and their services. Each
 * service gets only what it uses, from {@link BackupWiring}.
 */
public record BackupContext(
    Services services,
    Catalog catalog,
    NodeChannels channels,
    BackupEnvironment environment,
    Events events) {

  /** For callers that wait less. */
  public BackupContext waiting(Duration longest) {
    return new BackupContext(services.waiting(longest), catalog, channels, environment, events);
  }

  public Histories histories() {
    return services.histories();
  }

  Cluster cluster() {
    return services.cluster();
  }

  /** For a request that starts now. */
  Deadline deadline() {
    return services.deadline();
  }

  long epochMillis() {
    return cluster().platform().epochMillis();
  }

  Movers movers() {
    return new Movers(channels, cluster().nodes(), cluster().platform());
  }

  TargetCredentials credentials() {
    return new TargetCredentials(catalog, environment, services.ports().keys());
  }

  public Targets targets() {
    return new Targets(cluster(), catalog, movers(), credentials(), this::deadline);
  }

  public Backups backups() {
    BackupWiring wiring = wiring();
    return new Backups(
        cluster(),
        catalog,
        histories(),
        movers(),
        targets(),
        wiring.drills(),
        wiring.mirrorMembers(),
        wiring.browser());
  }

  public Schedules schedules() {
    BackupWiring wiring = wiring();
    return new Schedules(
        cluster(), catalog, environment, targets(), wiring.drills(), wiring::pointHolds);
  }

  BackupWiring wiring() {
    return new BackupWiring(this);
  }

  /** For one request. */
  public Ownership ownership() {
    return new Ownership(
        cluster(),
        services().claimObjects(),
        services().ports().backups().clusterId(),
        catalog().handOvers);
  }
}
