package io.ashlar.sim;

import static io.ashlar.sim.SimCluster.SECOND;

import io.ashlar.model.NodeId;
import java.util.List;

/** Faults of one node and its links. Each lasts until the next begins. */
final class GrayFaults {
  enum Kind {
    NONE,
    LINK_DOWN,
    /** It still reaches the controller. */
    CUT_FROM_PEERS,
    CUT_FROM_ONE_PEER,
    ONE_WAY,
    CUT_FROM_CONTROLLER,
    LINK_FLAPS,
    PEERS_FLAP,
    ONE_PEER_FLAPS,
    LOSS,
    LARGE_FRAMES_DROPPED,
    PAUSE,
    CRASH,
    POWER_LOSS;
  }

  private final SimCluster cluster;
  private final SimRng rng;
  private final SimNode node;
  private final List<NodeId> peers;
  private int current;

  GrayFaults(SimCluster cluster, SimRng rng, SimNode node) {
    this.cluster = cluster;
    this.rng = rng;
    this.node = node;
    this.peers = cluster.nodes().stream().filter(it -> it != node).map(SimNode::id).toList();
  }

  void begin(Kind kind) {
    current++;
    heal();
    if (!node.up()) {
      node.start();
    }
    node.resume();
    List<NodeId> one = List.of(peers.get(rng.nextInt(peers.size())));
    cluster.note("gray fault " + kind + " at " + node.id() + " " + one);
    cluster.summary().grayFaults++;
    switch (kind) {
      case NONE -> {}
      case LINK_DOWN -> cut(peers, true);
      case CUT_FROM_PEERS -> cut(peers, false);
      case CUT_FROM_ONE_PEER -> cut(one, false);
      case ONE_WAY -> peers.forEach(this::cutOneWay);
      case CUT_FROM_CONTROLLER -> cut(List.of(), true);
      case LINK_FLAPS -> flap(() -> cut(peers, true));
      case PEERS_FLAP -> flap(() -> cut(peers, false));
      case ONE_PEER_FLAPS -> flap(() -> cut(one, false));
      case LOSS -> cluster.network().lose(node.id(), 3);
      case LARGE_FRAMES_DROPPED -> cluster.network().dropLargeFrames(node.id());
      case PAUSE -> node.pause();
      case CRASH -> node.kill();
      case POWER_LOSS -> {
        cut(peers, true);
        node.powerLoss();
      }
    }
    cluster.changed();
  }

  private void cut(List<NodeId> from, boolean andController) {
    node.cutFromStore(andController);
    for (NodeId peer : from) {
      cluster.network().cut(node.id(), peer);
      cluster.network().cut(peer, node.id());
    }
  }

  private void cutOneWay(NodeId peer) {
    boolean outgoing = rng.oneIn(2);
    cluster.network().cut(outgoing ? node.id() : peer, outgoing ? peer : node.id());
  }

  private void heal() {
    cluster.network().heal();
    node.cutFromStore(false);
  }

  private void flap(Runnable cut) {
    flap(cut, rng.between(2 * SECOND, 8 * SECOND), rng.between(SECOND / 2, 12 * SECOND));
  }

  private void flap(Runnable cut, long downNanos, long upNanos) {
    cut.run();
    unlessEnded(downNanos, this::heal);
    unlessEnded(downNanos + upNanos, () -> flap(cut, downNanos, upNanos));
  }

  private void unlessEnded(long afterNanos, Runnable step) {
    int mine = current;
    cluster
        .events()
        .after(
            afterNanos,
            () -> {
              if (current == mine) {
                step.run();
              }
            });
  }
}
