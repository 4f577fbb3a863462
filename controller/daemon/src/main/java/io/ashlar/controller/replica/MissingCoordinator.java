package io.ashlar.controller.replica;

import io.ashlar.controller.cluster.Cluster;
import io.ashlar.controller.directory.AgentException;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.model.Attachment;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An attached volume has no coordinator until it is staged, which may be never. Snapshots and
 * backups then need a maintenance coordinator, which staging replaces.
 */
public final class MissingCoordinator {
  private static final Logger log = LoggerFactory.getLogger(MissingCoordinator.class);

  private MissingCoordinator() {}

  /** Opens one on the attached node. A coordinator that runs there only reloads its record. */
  public static void open(Cluster cluster, VolumeRecord record) {
    record
        .membership()
        .attachment()
        .map(Attachment::node)
        .filter(cluster.nodes()::isReachable)
        .ifPresent(node -> {
          try {
            cluster.agents().openCoordinator(node, record.id());
          } catch (AgentException failed) {
            log.info("coordinator not opened volume={} error={}", record.id(), failed.getMessage());
          }
        });
  }
}
