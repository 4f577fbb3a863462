package io.ashlar.controller.protection;

import io.ashlar.controller.cluster.Cluster;
import io.ashlar.controller.cluster.history.Histories;
import io.ashlar.controller.cluster.request.Deadline;
import io.ashlar.controller.cluster.tenancy.Ownership;
import io.ashlar.controller.directory.NodeChannels;
import io.ashlar.controller.platform.orchestrator.BackupEnvironment;
import io.ashlar.controller.platform.orchestrator.Events;
import io.ashlar.controller.protection.backup.Backups;
import io.ashlar.controller.protection.repository.BackupRecords;
import io.ashlar.controller.protection.repository.Movers;
import io.ashlar.controller.protection.repository.TargetCredentials;
import io.ashlar.controller.protection.repository.Targets;
import io.ashlar.controller.protection.schedule.Schedules;
import io.ashlar.controller.service.Services;
import java.time.Duration;

/**
 * The ports that backups, restores, schedules and mirrors work with, and their services. Each
 * service gets only what it uses, from {@link BackupWiring}.
 */
public record BackupContext(
    Services services,
    BackupRecords catalog,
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
  public Deadline deadline() {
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

  public BackupWiring wiring() {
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
