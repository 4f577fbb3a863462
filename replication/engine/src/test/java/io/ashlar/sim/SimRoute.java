package io.ashlar.sim;

import io.ashlar.block.BlockDevice;
import io.ashlar.runtime.CoordinatorRoute;
import io.ashlar.runtime.NodePorts;
import io.ashlar.runtime.VolumeCoordinator;
import java.util.List;
import java.util.Optional;

/** One node's device of a multi-attached volume, in one process. It resends like the real one. */
final class SimRoute implements CoordinatorRoute.Host {
  final long generation;
  final CoordinatorRoute route;

  private final SimCluster cluster;
  private final SimNode node;
  private List<SimClient.Request> unanswered;
  private Optional<SimClient> client = Optional.empty();
  private Runnable afterClose;
  private boolean ended;

  SimRoute(
      SimCluster cluster,
      SimNode node,
      NodePorts ports,
      long generation,
      boolean inUse,
      List<SimClient.Request> unanswered) {
    this.cluster = cluster;
    this.node = node;
    this.generation = generation;
    this.unanswered = unanswered;
    this.route =
        new CoordinatorRoute(
            ports,
            node.replicas().forwarding(),
            new CoordinatorRoute.Target(SimCluster.VOLUME, generation, cluster.key(), inUse),
            this);
  }

  Optional<SimClient> client() {
    return client;
  }

  List<SimClient.Request> unanswered() {
    return client.map(SimClient::unanswered).orElse(unanswered);
  }

  /** Without waiting for the requests in flight, which is harsher than a real unstage. */
  void close() {
    if (!ended) {
      ended = true;
      interrupted();
      route.close(() -> node.routeEnded(this));
    }
  }

  @Override
  public void openCoordinator(boolean inUse, VolumeCoordinator.Listener listener) {
    node.openCoordinator(
        generation,
        inUse,
        new VolumeCoordinator.Listener() {
          @Override
          public void serving(io.ashlar.model.VolumeView view) {
            listener.serving(view);
          }

          @Override
          public void recordChanged(VolumeCoordinator coordinator) {
            listener.recordChanged(coordinator);
          }

          @Override
          public void closed(String reason) {
            listener.closed(reason);
            if (afterClose != null) {
              afterClose.run();
            }
          }
        });
  }

  @Override
  public void closeCoordinator(Runnable then) {
    afterClose = then;
    node.coordinator().orElseThrow().close();
  }

  @Override
  public BlockDevice deviceOf(VolumeCoordinator coordinator) {
    cluster.multiAttach().coordinatorServes(node.id());
    return coordinator;
  }

  @Override
  public void serving(BlockDevice device, long sizeBytes) {
    if (!ended) {
      node.deviceCreated(generation);
      client = Optional.of(cluster.startClient(node, device, generation, unanswered));
    }
  }

  @Override
  public void interrupted() {
    unanswered = unanswered();
    client.ifPresent(SimClient::deviceGone);
    client = Optional.empty();
  }

  @Override
  public void resized(long sizeBytes) {}

  @Override
  public void revoked(String reason) {
    cluster.note(node.id() + " is revoked: " + reason);
    ended = true;
    node.routeEnded(this);
  }
}
