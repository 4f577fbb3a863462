package io.ashlar.controller;

import io.ashlar.controller.csi.ClaimLabels;
import io.ashlar.controller.nodes.Trust;
import io.ashlar.controller.nodes.VolumeHealthView;
import io.ashlar.controller.orchestrator.Orchestrator;
import io.ashlar.controller.state.HealthReport;
import io.ashlar.controller.store.ClusterStore;
import io.ashlar.controller.store.LeaderElection;
import java.util.Optional;
import java.util.function.BiConsumer;

/** Where a controller keeps what it shares with others, and what it can ask there. */
interface Backend extends AutoCloseable {
  ClusterStore store();

  LeaderElection election();

  ClaimLabels claims();

  /** None where daemons talk in plain text. */
  Optional<Trust> trust();

  default Optional<Orchestrator> orchestrator() {
    return Optional.empty();
  }

  /**
   * For a store that users read directly: has it show live health from now on.
   *
   * @return refreshes what the store shows of the volume with a key
   */
  default BiConsumer<String, HealthReport> showHealth(VolumeHealthView health) {
    return (_, _) -> {};
  }

  @Override
  void close();
}
