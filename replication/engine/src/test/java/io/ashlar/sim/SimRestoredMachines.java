package io.ashlar.sim;

import static io.ashlar.sim.SimCluster.SECOND;
import static io.ashlar.sim.SimCluster.VOLUME;

import io.ashlar.block.BlockKind;
import io.ashlar.block.BlockRun;
import io.ashlar.model.AdoptionRules;
import io.ashlar.model.Member;
import io.ashlar.model.Membership;
import io.ashlar.model.MembershipRules;
import io.ashlar.model.NodeId;
import io.ashlar.model.ReplicaState;
import io.ashlar.model.Version;
import io.ashlar.protocol.machine.ReplicaMachine;
import io.ashlar.runtime.VolumeCoordinator;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Every machine goes down, and only some return: from images, perhaps with the metadata store of
 * the same moment. Users expect that a volume never serves less than they have flushed, and where
 * no reachable machine can know that, that the replica which has those writes keeps them (I40,
 * I41).
 */
final class SimRestoredMachines {
  private final SimCluster cluster;
  private final SimOperator operator;
  private final SimSnapshots snapshots;
  private final SimRng rng;
  private final Map<SimNode, MachineImage> images = new LinkedHashMap<>();
  private final Map<SimNode, MachineImage> originals = new LinkedHashMap<>();
  private final List<SimNode> away = new ArrayList<>();

  SimRestoredMachines(
      SimCluster cluster, SimOperator operator, SimSnapshots snapshots, SimRng rng) {
    this.snapshots = snapshots;
    this.cluster = cluster;
    this.operator = operator;
    this.rng = rng;
  }

  void happen() {
    cluster.loadFor(rng.between(0, SECOND));
    Membership backup = takeImages();
    writeMore();
    if (!cluster.allWell()) {
      return;
    }
    boolean storeToo = !away.isEmpty() && rng.nextInt(3) > 0;
    stopAll();
    Membership latest = record();
    images.forEach(this::restore);
    if (!storeToo) {
      stayClosed();
    } else if (rng.oneIn(3)) {
      cluster.records().restored(backup);
      serveOldData();
    } else {
      serveBesideCurrentReplicas(backup, latest);
    }
    cluster.await("healed after machines were restored", cluster::allWell);
    cluster.await("without writes in flight", () -> cluster.outstanding() == 0);
    cluster.checks().membersAreEqual("after machines were restored");
  }

  private Membership record() {
    return cluster.records().view().membership();
  }

  private void pass(long nanos) {
    cluster.events().runUntil(cluster.events().now() + nanos);
  }

  /** Of at least one replica's machine. Returns the record of that moment. */
  private Membership takeImages() {
    boolean stopped = rng.oneIn(2);
    if (stopped) {
      detach();
      shutDown();
    }
    List<SimNode> holders = record().members().stream().map(it -> cluster.node(it.node())).toList();
    SimNode first = holders.get(rng.nextInt(holders.size()));
    for (SimNode node : holders) {
      if (node == first || rng.oneIn(3)) {
        images.put(node, node.image(rng));
      } else {
        away.add(node);
      }
    }
    Membership backup = cluster.records().known();
    if (stopped) {
      cluster.nodes().forEach(SimNode::start);
      operator.attachAgain();
    }
    cluster.await("served after the images were taken", cluster::allWell);
    return backup;
  }

  private void detach() {
    operator.detach();
    cluster.await("detached", operator::isDetached);
    var _ = cluster.records().change(EndingFaults::without);
  }

  private void shutDown() {
    cluster.nodes().forEach(node -> node.stop(node::powerLoss));
    cluster.await("off", () -> cluster.nodes().stream().noneMatch(SimNode::up));
  }

  /** Until a flush of new writes has been reported, and the replicas have synced by themselves. */
  private void writeMore() {
    long imaged = cluster.serving().orElseThrow().machine().lastVersion().orElseThrow();
    cluster.load(true);
    cluster.await("flushed", () -> cluster.records().known().durable().flushed() > imaged);
    cluster.load(false);
    pass(12 * SECOND);
    if (!cluster.options().tight()
        && !cluster.options().cloned()
        && cluster.allWell()
        && rng.oneIn(2)) {
      snapshots.takeOneMore();
    }
    if (rng.oneIn(2)) { // the newest epoch has no write
      detach();
      operator.attachAgain();
      cluster.await("attached again", cluster::allWell);
      pass(rng.between(0, 12 * SECOND)); // the replicas store that epoch's watermark
    }
  }

  private void stopAll() {
    if (rng.oneIn(2)) {
      detach();
      shutDown();
    } else {
      cluster.nodes().forEach(SimNode::powerLoss);
      operator.detach();
      var _ = cluster.records().change(MembershipRules::fenced);
    }
  }

  private void restore(SimNode node, MachineImage image) {
    MachineImage original = node.image(rng);
    originals.put(node, original);
    cluster.note(node.id() + " is restored from an image");
    cluster.summary().reversions++;
    MachineImage restored = image;
    if (rng.oneIn(3)) {
      restored = rng.oneIn(2) ? image.withStateOf(original) : image.withoutState(rng);
    }
    node.restore(restored);
  }

  private SimNode anyRestored() {
    return List.copyOf(images.keySet()).get(rng.nextInt(images.size()));
  }

  private void startAllBut(List<SimNode> absent) {
    cluster.nodes().stream().filter(it -> !it.up() && !absent.contains(it)).forEach(SimNode::start);
  }

  /** Whatever people try meanwhile, until a current replica returns or they accept the loss. */
  private void stayClosed() {
    startAllBut(away);
    operator.attachAgain(anyRestored());
    for (int i = rng.nextInt(4); i >= 0; i--) {
      requireClosedFor(rng.between(3 * SECOND, 8 * SECOND));
      tinker(anyRestored());
    }
    requireClosedFor(8 * SECOND);
    if (rng.oneIn(3)) {
      acceptLoss();
      return;
    }
    if (away.isEmpty()) {
      SimNode node = anyRestored();
      node.powerLoss();
      node.restore(originals.get(node));
    }
    startAllBut(List.of());
    cluster.await("served by a current replica", cluster::allWell);
    cluster.checks().flushedIsThere();
  }

  private void requireClosedFor(long nanos) {
    long end = cluster.events().now() + nanos;
    while (cluster.events().now() < end) {
      pass(SECOND / 10);
      if (cluster.serving().isPresent()) {
        throw new SimFailure("I40: served from an image: " + cluster.describe());
      }
    }
  }

  private void tinker(SimNode node) {
    switch (rng.nextInt(5)) {
      case 0 -> operator.move(); // a fence makes the replica promise a new epoch
      case 1 -> stopWaiting();
      case 2 -> bootWith(node, new MachineImage(node.disks().blanks(), Optional.empty(), 1));
      case 3 -> bootWith(node, images.get(anyRestored()));
      default -> rename(node);
    }
  }

  /** For a few seconds, the machine has no disks of its own. */
  private void bootWith(SimNode node, MachineImage other) {
    node.powerLoss();
    MachineImage own = node.image(rng);
    node.restore(other);
    node.start();
    requireClosedFor(5 * SECOND);
    node.powerLoss();
    node.restore(own);
    node.start();
  }

  private void rename(SimNode node) {
    NodeId from = node.id();
    NodeId to = new NodeId("a" + ++cluster.summary().adoptions);
    node.powerLoss();
    cluster.rename(node, to);
    var _ = cluster.records().change(old -> AdoptionRules.adopted(old, from, to, "default"));
    node.start();
    SimAdoptions.prompt(cluster);
  }

  private void stopWaiting() {
    for (SimNode node : cluster.nodes()) {
      node.volumeLoop()
          .after(0, () -> node.coordinator().ifPresent(VolumeCoordinator::stopWaiting));
    }
  }

  private void acceptLoss() {
    List<SimNode> complete = images.keySet().stream().filter(it -> replicaOn(it).whole()).toList();
    if (complete.isEmpty()) {
      originals.forEach((node, original) -> {
        node.powerLoss();
        node.restore(original);
      });
      startAllBut(List.of());
      return;
    }
    SimNode chosen = complete.get(rng.nextInt(complete.size()));
    promote(chosen, Version.NONE);
    if (rng.oneIn(2)) {
      cluster.await("served by the image", () -> cluster.serving().isPresent());
    }
    startAllBut(List.of());
  }

  /** As the controller does it. */
  private void promote(SimNode chosen, long common) {
    operator.detach();
    cluster.nodes().forEach(node -> node.coordinator().ifPresent(it -> it.abandon("detached")));
    operator.abandonFence();
    long replica = record().memberOn(chosen.id()).orElseThrow().replica();
    cluster.note("the operator chooses " + chosen.id());
    cluster.summary().promotions++;
    var _ =
        cluster
            .records()
            .change(old ->
                MembershipRules.promoted(
                    old.withMember(
                        replica, it -> it.withState(ReplicaState.OUTDATED).withLastInSync(common)),
                    replica));
    operator.attachAgain(chosen);
  }

  /** The store is old too, but the current replicas respond, so nothing may be lost. */
  private void serveBesideCurrentReplicas(Membership backup, Membership latest) {
    boolean noticed = rng.nextInt(3) > 0;
    cluster.records().restored(backup);
    cluster.records().out(noticed);
    startAllBut(List.of());
    if (noticed) {
      new SimRestoredStore(cluster, operator, rng).recover(backup);
      cluster.records().out(false);
    } else {
      // The replicas' promises would give the restore away; here only the takeover can tell.
      var _ =
          cluster
              .records()
              .change(it ->
                  MembershipRules.aboveEpoch(it, latest.epoch()).withSnapshots(latest.snapshots()));
    }
    var _ = cluster.records().change(MembershipRules::fenced);
    cluster.summary().restoredStores++;
    operator.attachAgain(anyRestored());
    cluster.await("served beside a restored machine", () -> cluster.serving().isPresent());
    cluster.checks().flushedIsThere();
    if (!record().snapshots().containsAll(latest.snapshots())) {
      throw new SimFailure("I40: snapshots are gone, of " + latest + ": " + cluster.describe());
    }
    cluster.await("healed beside a restored machine", cluster::allWell);
    snapshots.check();
  }

  /** No reachable machine knows of the later writes, until another replica returns. */
  private void serveOldData() {
    startAllBut(away);
    if (images.keySet().stream().noneMatch(it -> replicaOn(it).whole())) {
      acceptLoss();
      return;
    }
    var _ = cluster.records().change(MembershipRules::fenced);
    operator.attachAgain(anyRestored());
    cluster.await(
        "served without the absent replicas",
        () -> {
          stopWaiting();
          return cluster.serving().isPresent();
        });
    cluster.loadFor(rng.between(0, SECOND));
    cluster.checks().expectDivergence(true);
    startAllBut(List.of());
    SimNode kept = away.get(rng.nextInt(away.size()));
    long[] newer = versionsOn(kept);
    Member member = record().memberOn(kept.id()).orElseThrow();
    pass(20 * SECOND);
    if (!record().durable().isDiverged(member.incarnation())
        || !Arrays.equals(newer, versionsOn(kept))) {
      throw new SimFailure(
          "I41: the writes on " + kept.id() + " are not kept: " + cluster.describe());
    }
    if (rng.oneIn(2)) {
      operator.discardDiverged();
      return;
    }
    promote(kept, member.lastInSync());
    cluster.await("served by the kept replica", cluster::allWell);
    if (!Arrays.equals(newer, versionsOn(kept))) {
      throw new SimFailure("I41: the promotion changed the replica on " + kept.id());
    }
  }

  private static ReplicaMachine replicaOn(SimNode node) {
    return node.replicas().replica(VOLUME).orElseThrow();
  }

  /** Of the blocks that hold data. */
  private long[] versionsOn(SimNode node) {
    int blocks = cluster.options().blocks();
    BlockRun run = cluster.checks().peek(node.engine().replica(VOLUME).orElseThrow(), 0, blocks);
    long[] versions = new long[blocks];
    for (int i = 0; i < blocks; i++) {
      versions[i] = run.kinds()[i] == BlockKind.DATA ? run.versions()[i] : Version.NONE;
    }
    return versions;
  }
}
