package io.ashlar.controller.node;

import io.ashlar.control.v1.AdoptReply;
import io.ashlar.controller.cluster.Cluster;
import io.ashlar.controller.directory.disks.ClaimedPools;
import io.ashlar.controller.directory.disks.DiskRegistry;
import io.ashlar.controller.metadata.Records.Versioned;
import io.ashlar.controller.metadata.UnreadableRecordException;
import io.ashlar.controller.platform.orchestrator.Events;
import io.ashlar.controller.state.NodeRecord;
import io.ashlar.controller.state.RecordedDisks;
import io.ashlar.controller.state.RecordedDisks.DiskSet;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.model.DiskClass;
import io.ashlar.model.NodeId;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Carries recorded adoptions through, and begins those that need no operator. Each step can be
 * repeated: the new node opens the pool, the volumes' records follow, and the former node is
 * forgotten. Runs on the leader, in one thread.
 */
public final class AdoptionReconciler {
  private static final Logger log = LoggerFactory.getLogger(AdoptionReconciler.class);

  /** After this time without the new node, another one may adopt the disks. */
  private static final Duration ADOPTER_TIMEOUT = Duration.ofMinutes(1);

  private static final Duration RETRY = Duration.ofSeconds(30);

  private final Cluster cluster;
  private final DiskRegistry registry;
  private final AdoptionService service;
  private final Events events;
  private final Map<Offer, Long> refusedAtNanos = new HashMap<>();

  public AdoptionReconciler(Cluster cluster, Events events) {
    this.cluster = cluster;
    this.registry = cluster.nodes().disks();
    this.service = new AdoptionService(cluster);
    this.events = events;
  }

  public void step() {
    if (!cluster.nodes().hasFirstHeartbeats()) {
      return;
    }
    refusedAtNanos.values().removeIf(at -> cluster.platform().nanos() - at > RETRY.toNanos());
    for (Offer offer : Offer.all(cluster.nodes())) {
      if (offer.isComplete()
          && !offer.replacesPool()
          && (offer.taken() || cluster.nodes().isDeleted(offer.from()) || hasClaimMoved(offer))
          && !refusedAtNanos.containsKey(offer)) {
        attempt(offer.from(), () -> begin(offer));
      }
    }
    registry.adoptions().keySet().forEach(from -> attempt(from, () -> advance(from)));
  }

  /** The old Node was deleted, though a new machine may have taken its name since. */
  private boolean hasClaimMoved(Offer offer) {
    ClaimedPools claims = cluster.nodes().claims();
    return claims
        .of(offer.from())
        .filter(it -> offer.disks().ids().contains(it.disk().id()))
        .filter(it -> claims.isAssigned(it.claim(), offer.to()))
        .filter(it -> !claims.isAssigned(it.claim(), offer.from()))
        .isPresent();
  }

  /** One adoption that cannot proceed must not hold up the others. */
  private static void attempt(NodeId from, Runnable step) {
    try {
      step.run();
    } catch (RefusedException | UnreadableRecordException later) {
      log.debug("adoption waits node={} error={}", from, later.getMessage());
    }
  }

  private void begin(Offer offer) {
    AdoptReply reply = service.begin(offer.from(), offer.to(), offer.disks().ids().getFirst());
    if (reply.getState() == AdoptReply.State.REFUSED) {
      refusedAtNanos.put(offer, cluster.platform().nanos());
    }
  }

  private void advance(NodeId from) {
    Optional<Versioned<NodeRecord>> node = registry.read(from);
    Optional<RecordedDisks.Adoption> adoption =
        node.flatMap(it -> RecordedDisks.of(it.value()).adoption());
    if (adoption.isPresent() && adoption.get().opened()) {
      transfer(node.orElseThrow(), adoption.get());
    } else if (adoption.isPresent()) {
      open(node.orElseThrow(), adoption.get());
    }
  }

  /** No record names the new node before it lists the replicas, or they would count as lost. */
  private void open(Versioned<NodeRecord> from, RecordedDisks.Adoption adoption) {
    NodeId to = adoption.node();
    if (!cluster.nodes().isReachable(to)) {
      abandonIfOverdue(from, to);
      return;
    }
    DiskSet pool = RecordedDisks.of(from.value()).inAdoption();
    AdoptReply reply = service.ask(from.value(), to, pool, /* dryRun= */ false);
    if (reply.getState() == AdoptReply.State.REFUSED) {
      abandon(from, to, reply.getReason());
    } else if (reply.getState() == AdoptReply.State.DONE) {
      registry.flush(to);
      if (registry
          .read(to)
          .flatMap(it -> RecordedDisks.of(it.value()).disk(pool.ids().getFirst()))
          .isPresent()) {
        var _ = registry.swap(from, RecordedDisks.of(from.value()).opened());
      }
    }
  }

  private void abandonIfOverdue(Versioned<NodeRecord> from, NodeId to) {
    if (cluster.nodes().unreachableFor(to).compareTo(ADOPTER_TIMEOUT) > 0) {
      abandon(from, to, "the node is unreachable");
    }
  }

  private void abandon(Versioned<NodeRecord> from, NodeId to, String reason) {
    if (registry.swap(from, RecordedDisks.of(from.value()).abandoned())) {
      events.node(
          to,
          Events.warning(
              "AdoptionAbandoned",
              "The disks of node %s were not adopted: %s",
              from.value().id(),
              reason));
    }
  }

  private void transfer(Versioned<NodeRecord> node, RecordedDisks.Adoption adoption) {
    NodeId from = node.value().id();
    NodeId to = adoption.node();
    RecordedDisks disks = RecordedDisks.of(node.value());
    boolean marked =
        registry
            .read(to)
            .map(it -> registry.swap(it, RecordedDisks.of(it.value()).adoptedBy(to, from, disks)))
            .orElse(true);
    // The records do not say in which of two pools of one class a replica is.
    boolean ambiguous = disks.hasAbsentPool(adoption.pool());
    if (ambiguous && !cluster.nodes().isReachable(to)) {
      abandonIfOverdue(node, to); // it resumes once the adopter reports the disks again
      return;
    }
    ReplicaTransfer replicas = new ReplicaTransfer(cluster, events, from, to, disks);
    if (!marked || !replicas.moveMembers()) {
      return;
    }
    boolean last = !adoption.ofAbsent() && disks.handedOver().disks().isEmpty();
    replicas.moveTombstones(last && !ambiguous);
    replicas.promptCoordinators();
    if (last && !replicas.isFormerNodeNamed()) {
      cluster.nodes().delete(from);
    } else if (!registry.swap(node, disks.handedOver())) {
      return;
    }
    log.info("disks adopted node={} from={} class={}", to, from, adoption.pool());
    events.node(
        to,
        Events.normal(
            "DisksAdopted",
            "The node has adopted the disks%s of node %s",
            DiskClass.qualifier(adoption.pool()),
            from));
  }
}
