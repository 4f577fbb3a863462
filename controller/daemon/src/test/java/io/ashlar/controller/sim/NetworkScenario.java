package io.ashlar.controller.sim;

import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.model.Member;
import io.ashlar.model.NodeId;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/** One seed in which the storage network fails, for one node or for all, while heartbeats go on. */
final class NetworkScenario {
  private static final long POOL_BYTES = 100L << 30;
  private static final int EPISODES = 4;
  private static final Duration DETECTION_TIME = Duration.ofSeconds(30);

  /** Well beyond the grace period of a rebuild. */
  private static final Duration LONG = Duration.ofMinutes(15);

  /**
   * A longer round looks like a heartbeat timeout, which restarts the settle time of the probes.
   */
  private static final Duration ROUND_MAX = Duration.ofSeconds(4);

  private final World world;
  private final Timeline timeline;

  private final Users users;

  NetworkScenario(ClusterRun run) {
    world = run.world;
    timeline = run.timeline;
    users = new Users(world, timeline, POOL_BYTES / 20);
  }

  void run() {
    IntStream.range(0, world.random.nextInt(2, 7)).forEach(_ -> world.addNode("zone", POOL_BYTES));
    timeline.run(Duration.ofMinutes(1));
    timeline.runUntilCalm();
    IntStream.range(0, 5).forEach(_ -> create());
    ModelClaim database =
        new ModelClaim(
            world, "database", POOL_BYTES / 50, Math.min(2, world.nodes.size() - 1), "soft");
    world.claims.add(database);
    for (int episode = 0; episode < EPISODES; episode++) {
      timeline.runUntilCalm();
      world.claims.forEach(
          claim -> claim.wantsPod = claim == database || world.random.nextBoolean());
      timeline.note("pods_stopped", "");
      timeline.runUntilCalm();
      if (world.nodes.size() > 2 && episode % 2 == 1) {
        new GrayLinkEpisode(world, timeline)
            .run(world.pick(EnumSet.complementOf(EnumSet.of(ModelLink.Fault.NONE))));
      } else {
        disturb();
      }
      timeline.note("faults_ended", "");
      world.nodes.values().forEach(node -> node.linkUp = true);
      timeline.runUntilCalm();
      new ConvergenceChecks(world).check(world.controllers.any());
      Violation.require(
          !client().findingCodes().contains("StorageNetworkDown"),
          "a repaired network is reported as down");
    }
  }

  private SimClient client() {
    return world.controllers.any().client();
  }

  private void create() {
    users.create();
    ModelClaim claim = world.claims.getLast();
    claim.replicas = Math.min(claim.replicas, world.nodes.size() - 1);
  }

  private void disturb() {
    boolean whole = world.random.nextInt(4) == 0;
    List<ModelNode> cut =
        whole ? List.copyOf(world.nodes.values()) : List.of(world.pick(world.nodes.values()));
    // Only a majority can tell whose fault it is.
    Optional<ModelNode> culprit =
        Optional.of(cut.getFirst()).filter(_ -> !whole && world.nodes.size() > 2);
    timeline.note(culprit.isPresent() ? "nodes_cut_off" : "network_outages", cut);
    long failovers = world.counters.getOrDefault("VolumeFailedOver", 0L);
    cut.forEach(node -> node.linkUp = false);
    runInShortRounds(DETECTION_TIME);
    Violation.require(
        client().findingCodes().contains("StorageNetworkDown"), "the failure is not reported");

    Set<Long> known = new HashSet<>(world.replicaIds);
    Map<ModelClaim, Set<NodeId>> idle = new LinkedHashMap<>();
    world.claims.stream()
        .filter(it -> it.volume != null && !it.wantsPod)
        .forEach(it -> idle.put(it, inSync(it)));
    idle.keySet().forEach(this::use);
    create();
    Duration length = world.pick(List.of(Duration.ofMinutes(2), LONG));
    runInShortRounds(length);

    idle.forEach((claim, before) -> requireNotHarmed(claim, before, culprit));
    Violation.require(
        culprit.isPresent() || world.counters.getOrDefault("VolumeFailedOver", 0L) == failovers,
        "a fault of the whole network moves a pod");
    requireHonestFindings();
    if (culprit.isPresent()) {
      Violation.require(
          culprit.get().replicas.values().stream().allMatch(it -> known.contains(it.replica)),
          "a replica is placed on %s, which is cut off",
          culprit.get());
      if (length.equals(LONG)) {
        world.claims.forEach(claim -> requireRebuilt(claim, culprit.get()));
      }
    }
  }

  private void runInShortRounds(Duration time) {
    LongStream.range(0, time.dividedBy(ROUND_MAX)).forEach(_ -> timeline.run(ROUND_MAX));
  }

  /** Either opens a coordinator. */
  private void use(ModelClaim claim) {
    if (world.random.nextBoolean()) {
      timeline.note("user_starts_pod", claim.name);
      claim.wantsPod = true;
      return;
    }
    timeline.note("user_takes_snapshot", claim.name);
    try {
      client().snapshot(claim.volume.id, "during-" + world.random.nextLong(Long.MAX_VALUE));
    } catch (RefusedException inProgress) {
      world.count("requests_repeated");
    }
  }

  private VolumeRecord record(ModelClaim claim) {
    return world.record(claim.name).orElseThrow();
  }

  private Set<NodeId> inSync(ModelClaim claim) {
    return record(claim).membership().members().stream()
        .filter(Member::inSync)
        .map(Member::node)
        .collect(Collectors.toSet());
  }

  /** Replicas that are not at fault leave the in-sync set only so that an application can write. */
  private void requireNotHarmed(ModelClaim claim, Set<NodeId> before, Optional<ModelNode> culprit) {
    Set<NodeId> now = inSync(claim);
    long innocent =
        before.stream().filter(node -> culprit.filter(it -> it.id.equals(node)).isEmpty()).count();
    long kept =
        now.stream().filter(node -> culprit.filter(it -> it.id.equals(node)).isEmpty()).count();
    boolean writes = claim.wantsPod && now.size() >= record(claim).spec().copiesToWrite();
    Violation.require(
        kept >= innocent || writes,
        "the in-sync set of %s shrinks in vain from %s to %s",
        claim.name,
        before,
        now);
    if (claim.wantsPod && record(claim).membership().attachment().isEmpty()) {
      world.count("attachments_refused");
    }
  }

  private void requireHonestFindings() {
    Map<String, Set<String>> findings = client().findingsByVolume();
    for (ModelClaim claim : world.claims) {
      if (claim.volume != null
          && claim.publishedOn != null
          && record(claim).attachedTo(claim.publishedOn.id)) {
        Set<String> codes = findings.getOrDefault(claim.volume.id.value(), Set.of());
        boolean stalls =
            inSync(claim).stream()
                .map(id -> world.nodes.get(id))
                .noneMatch(claim.publishedOn::reaches);
        Violation.require(
            stalls == codes.contains("VolumeCutOff"),
            "%s stalls: %s, but has %s",
            claim.name,
            stalls,
            codes);
        boolean resyncs =
            record(claim).membership().members().stream()
                .anyMatch(
                    it -> !it.inSync() && claim.publishedOn.reaches(world.nodes.get(it.node())));
        Violation.require(
            resyncs || !codes.contains("VolumeResyncing"),
            "%s cannot resync, but is said to",
            claim.name);
      }
    }
  }

  /** A volume that is used on the working side regains its redundancy there, if a node is spare. */
  private void requireRebuilt(ModelClaim claim, ModelNode culprit) {
    if (claim.volume == null
        || claim.podNode == null
        || claim.podNode == culprit
        || claim.replicas + 1 >= world.nodes.size()) {
      return;
    }
    Set<NodeId> inSync = inSync(claim);
    if (!inSync.equals(Set.of(culprit.id))) {
      Violation.require(
          inSync.size() == claim.replicas + 1 && !inSync.contains(culprit.id),
          "%s is not rebuilt without %s: %s",
          claim.name,
          culprit,
          record(claim).membership());
      world.count("redundancy_checked");
    }
  }
}
