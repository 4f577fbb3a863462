package io.ashlar.controller.directory.health;

import io.ashlar.controller.state.DataLoss;
import io.ashlar.controller.state.HealthReport;
import io.ashlar.model.NodeId;
import java.util.Optional;

/**
 * The result of {@link HealthRules#assess}.
 *
 * @param report as status, API, CSI, events and metrics show it
 * @param observedLoss what the nodes report now
 * @param loss what the record should hold: the recorded loss, updated by the observations
 * @param promotable the node of the newest outdated replica that is there, if no in-sync one is;
 *     otherwise that of a diverged replica
 * @param repairable a coordinator could repair a replica from the others
 * @param awaitingReports unverified only because a daemon or this controller has just started
 * @param diverged a replica is kept, because it has writes that the in-sync ones never had
 */
public record VolumeHealth(
    HealthReport report,
    DataLoss observedLoss,
    DataLoss loss,
    Optional<NodeId> promotable,
    boolean repairable,
    boolean awaitingReports,
    boolean resyncStalled,
    boolean diverged) {

  public VolumeHealth withReport(HealthReport next) {
    return new VolumeHealth(
        next, observedLoss, loss, promotable, repairable, awaitingReports, resyncStalled, diverged);
  }
}
