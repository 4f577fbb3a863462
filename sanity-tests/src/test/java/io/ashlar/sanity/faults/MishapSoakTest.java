package io.ashlar.sanity.faults;

import static io.ashlar.sanity.soak.Mishap.CONTROLLER;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ashlar.sanity.backup.Site;
import io.ashlar.sanity.cluster.Beside;
import io.ashlar.sanity.cluster.Copies;
import io.ashlar.sanity.compat.Release;
import io.ashlar.sanity.fixture.TestCluster;
import io.ashlar.sanity.soak.FaultTimeline;
import io.ashlar.sanity.soak.LogAudit;
import io.ashlar.sanity.soak.Mishap;
import io.ashlar.sanity.soak.Mishap.Change;
import io.ashlar.sanity.soak.Mishap.Part;
import io.ashlar.sanity.soak.Operator;
import io.ashlar.sanity.soak.Problems;
import io.ashlar.sanity.soak.RestartingPod;
import io.ashlar.sanity.soak.RetryingApi;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The soak's second stage (docs/internals/soak.md): machines come back as something else, beside
 * other faults. deploy/dev/soak starts it, and takes its cluster down.
 */
@Tag("server")
final class MishapSoakTest {
  private static final List<String> NODES = List.of("node1", "node2", "node3");
  private static final List<String> MACHINES = List.of(CONTROLLER, "node1", "node2", "node3");

  /** Of each pod's volume, besides the first. */
  private static final List<Integer> REPLICAS = List.of(0, 0, 1, 1, 2);

  /** docs/reference/guarantees.md excepts the flushes that no node has reported yet. */
  private static final Duration REPORT_DELAY = Duration.ofSeconds(4);

  private record Strike(Machine machine, Fault fault) {}

  private interface PodWork {
    boolean succeeds(RestartingPod pod) throws Exception;
  }

  private final long seed = Long.parseLong(SoakTest.property("seed"));
  private final Random random =
      new Random(new Random(seed).nextLong()); // or near seeds begin alike
  private final FaultTimeline timeline = FaultTimeline.enabled();
  private final Set<Change> changes = EnumSet.allOf(Change.class);
  private final Set<Fault> faults =
      EnumSet.complementOf(EnumSet.of(Fault.DISK_BROKEN, Fault.DISK_FULL));
  private final List<RestartingPod> pods = new ArrayList<>();
  private TestCluster cluster;
  private RetryingApi api;
  private int created;

  @Test
  void noReadGoesBackInTimeUnannounced() throws Exception {
    selectFaults();
    cluster = new Site(Path.of(SoakTest.property("work")), "c", NODES.size(), "--disk-size", "1G");
    api = new RetryingApi(cluster, timeline);
    Problems problems = new Problems(api, Path.of(SoakTest.property("logs")));
    problems.check("mishaps", this::runRounds);
    for (String machine : MACHINES) {
      LogAudit.bugs(machine, Files.readAllLines(cluster.folder(machine).resolve("log")))
          .ifPresent(problems::add);
    }
    assertThat(problems.all()).as("problems of seed %d", seed).isEmpty();
  }

  private void selectFaults() {
    if (SoakTest.property("faults").isEmpty()) {
      return;
    }
    List<String> names =
        List.of(SoakTest.property("faults").toUpperCase(Locale.ROOT).split(",", -1));
    List<String> known = new ArrayList<>();
    changes.forEach(it -> known.add(it.name()));
    faults.forEach(it -> known.add(it.name()));
    assertThat(names).as("ASHLAR_FAULTS").isSubsetOf(known);
    changes.removeIf(it -> !names.contains(it.name()));
    faults.removeIf(it -> !names.contains(it.name()));
  }

  private void runRounds() throws Exception {
    for (int replicas : REPLICAS) {
      pods.add(newPod(replicas));
    }
    writeEverywhere();
    Instant end =
        Instant.now().plus(Duration.ofMinutes(Long.parseLong(SoakTest.property("minutes"))));
    do {
      round(Mishap.draw(random, NODES, changes));
    } while (Instant.now().isBefore(end));
  }

  private RestartingPod newPod(int replicas) throws InterruptedException {
    String name = "v%d-of-%d".formatted(++created, replicas + 1);
    return new RestartingPod(api, seed + created, name, replicas);
  }

  private void round(Mishap mishap) throws Exception {
    Optional<Strike> strike = drawStrike(mishap);
    boolean originalsExist = random.nextInt(3) == 0 || mishap.misplaces();
    Duration unattended = Duration.ofSeconds(20 + random.nextInt(20));
    timeline.note("MISHAP %s, beside %s".formatted(mishap, strike));
    timeline.begin(Instant.now(), Map.of());

    takeImages(mishap);
    writeEverywhere();
    Map<String, List<String>> holders = holders();
    exceptWhatNoRecordShows(mishap, strike, holders);
    Thread.sleep(REPORT_DELAY);

    if (strike.isPresent()) {
      strike.get().fault.begin(strike.get().machine);
    }
    restartAs(mishap);
    List<String> calm = new ArrayList<>(NODES);
    calm.removeAll(mishap.machines());
    strike.ifPresent(it -> calm.remove(it.machine.name()));
    AtomicBoolean repairing = new AtomicBoolean(true);
    List<FutureTask<Void>> starts =
        forEachPod(pod -> pod.run(calm.isEmpty() ? NODES : calm, repairing::get));
    Operator operator =
        new Operator(api, Release.checkout(), pods, volume -> acceptLoss(volume, mishap, holders));
    try {
      Thread.sleep(unattended);
      if (strike.isPresent()) {
        strike.get().fault.end(strike.get().machine);
      }
      if (originalsExist) {
        operator.restoreOriginals(mishap);
      }
      operator.repair(NODES);
    } finally {
      repairing.set(false);
      await(starts); // an old read explains more than a status that is not OK
    }

    replaceDeletedVolumes(mishap, originalsExist, holders, operator.deleted());
    require(pod -> pod.settle(NODES, beforeTimeout()));
    operator.repair(NODES);
    requireIdenticalReplicas();
    timeline.recovered(Instant.now());
    timeline.note("RECOVERED");
  }

  /** Half are reboots, during which a reverted replica may be the only one that responds. */
  private Optional<Strike> drawStrike(Mishap mishap) {
    List<String> others = new ArrayList<>(MACHINES);
    others.removeAll(mishap.machines());
    if (faults.isEmpty() || random.nextInt(4) == 0) {
      return Optional.empty();
    }
    Fault fault = List.copyOf(faults).get(random.nextInt(faults.size()));
    if (faults.contains(Fault.SWITCHED_OFF) && random.nextBoolean()) {
      fault = Fault.SWITCHED_OFF;
    }
    String machine = others.get(random.nextInt(others.size()));
    return Optional.of(new Strike(new Machine(cluster, machine, Optional.empty()), fault));
  }

  private void takeImages(Mishap mishap) throws Exception {
    if (!mishap.changes().containsValue(Change.REVERTED)) {
      return;
    }
    for (String machine : mishap.machines()) {
      boolean stopped = random.nextBoolean();
      timeline.note("An image of %s, %s".formatted(machine, stopped ? "stopped" : "running"));
      if (stopped) {
        cluster.act("shutdown", machine);
      }
      cluster.act("image", machine, Mishap.earlierImage(machine));
      cluster.act("start", machine);
    }
    new Operator(api, Release.checkout(), pods, _ -> {}).repair(NODES);
  }

  /** Some pods keep running. */
  private void writeEverywhere() throws Exception {
    List<RestartingPod> ending = pods.stream().filter(_ -> random.nextBoolean()).toList();
    require(pod -> {
      BooleanSupplier goesOn = beforeTimeout();
      return pod.run(NODES, goesOn) && (!ending.contains(pod) || pod.stop(goesOn));
    });
  }

  private void restartAs(Mishap mishap) throws Exception {
    for (String machine : mishap.machines()) {
      if (random.nextBoolean()) {
        Operator.switchOff(cluster, machine);
      } else {
        cluster.act("poweroff", machine);
      }
    }
    mishap.apply(cluster);
    for (String machine : mishap.machines()) {
      cluster.act("start", machine);
    }
  }

  /** Only a disk that went back or is gone can cost a volume its data. */
  private void acceptLoss(String volumeId, Mishap mishap, Map<String, List<String>> holders) {
    List<String> changed = new ArrayList<>();
    for (Change change : Change.values()) {
      changed.addAll(mishap.machinesWith(Part.DISKS, change));
    }
    assertThat(holders.getOrDefault(volumeId, changed))
        .as("the replicas of %s, whose data the status advises to give up", volumeId)
        .containsAnyElementsOf(changed);
    declareLoss(volumeId);
  }

  /**
   * A reverted replica can look current if the store or the controller fails too, and no current
   * replica responds (guarantees.md).
   */
  private void exceptWhatNoRecordShows(
      Mishap mishap, Optional<Strike> strike, Map<String, List<String>> holders) {
    boolean controllerFails =
        strike.isPresent()
            && !strike.get().machine.isNode()
            && EnumSet.of(Fault.KILLED, Fault.SWITCHED_OFF).contains(strike.get().fault);
    if (!mishap.changes().containsKey(Part.STORE) && !controllerFails) {
      return;
    }
    List<String> reverted = mishap.machinesWith(Part.DISKS, Change.REVERTED);
    List<String> disturbed = new ArrayList<>(mishap.machines());
    strike.ifPresent(it -> disturbed.add(it.machine.name()));
    holders.forEach((volume, nodes) -> {
      if (!Collections.disjoint(nodes, reverted) && disturbed.containsAll(nodes)) {
        declareLoss(volume);
      }
    });
  }

  private void declareLoss(String volumeId) {
    for (RestartingPod pod : pods) {
      if (pod.volumeId().equals(volumeId)) {
        pod.blocks.declareLoss();
      }
    }
  }

  /** A volume may be gone only if all its replicas were on disks that are gone. */
  private void replaceDeletedVolumes(
      Mishap mishap, boolean originalsExist, Map<String, List<String>> holders, Set<String> advised)
      throws Exception {
    List<String> lost =
        originalsExist ? List.of() : mishap.machinesWith(Part.DISKS, Change.REMOVED);
    for (int i = 0; i < pods.size(); i++) {
      RestartingPod pod = pods.get(i);
      if (advised.contains(pod.volumeId())
          || advised.contains(pod.name)
          || api.get("/volumes/" + pod.volumeId()).isMissingNode()) {
        assertThat(holders.get(pod.volumeId()))
            .as("the replicas of %s, which was deleted or not recovered", pod.name)
            .isSubsetOf(lost);
        pods.set(i, newPod(REPLICAS.get(i)));
      }
    }
  }

  private void requireIdenticalReplicas() throws Exception {
    for (RestartingPod pod : pods) {
      JsonNode volume = api.awaitState("/volumes/" + pod.volumeId(), "Healthy");
      new Copies(cluster, pod.volumeId()).requireIdentical(inSync(volume));
    }
  }

  /** The nodes with an in-sync replica, by the volume's ID. */
  private Map<String, List<String>> holders() throws Exception {
    Map<String, List<String>> holders = new HashMap<>();
    for (RestartingPod pod : pods) {
      holders.put(pod.volumeId(), inSync(api.awaitState("/volumes/" + pod.volumeId(), "Healthy")));
    }
    return holders;
  }

  private static List<String> inSync(JsonNode volume) {
    return volume
        .path("copies")
        .valueStream()
        .filter(copy -> copy.path("state").asText().equals("in-sync"))
        .map(copy -> copy.path("node").asText())
        .toList();
  }

  private static BooleanSupplier beforeTimeout() {
    Instant end = Instant.now().plus(FaultTimeline.TIMEOUT);
    return () -> Instant.now().isBefore(end);
  }

  private void require(PodWork work) throws Exception {
    await(
        forEachPod(pod -> {
          if (!work.succeeds(pod)) {
            throw new AssertionError("it keeps failing: " + pod.lastError());
          }
          return true;
        }));
  }

  private List<FutureTask<Void>> forEachPod(PodWork work) {
    List<FutureTask<Void>> tasks = new ArrayList<>();
    for (RestartingPod pod : pods) {
      tasks.add(
          Beside.begin(() -> {
            try {
              work.succeeds(pod);
            } catch (AssertionError wrong) {
              throw new AssertionError(pod.name + ": " + wrong.getMessage(), wrong);
            }
          }));
    }
    return tasks;
  }

  private static void await(List<FutureTask<Void>> tasks) throws Exception {
    for (FutureTask<Void> task : tasks) {
      task.get();
    }
  }
}
