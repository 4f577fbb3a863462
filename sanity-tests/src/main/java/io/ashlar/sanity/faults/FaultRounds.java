package io.ashlar.sanity.faults;

import static io.ashlar.sanity.cluster.Report.line;
import static io.ashlar.sanity.cluster.Report.say;
import static io.ashlar.sanity.cluster.Report.secondsSince;

import io.ashlar.sanity.cluster.Beside;
import io.ashlar.sanity.cluster.DevCluster;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/**
 * Round after round: some machines are befallen by something at once, volumes are taken from those
 * that do not answer, everything is mended, and then all has to be well within a bounded time.
 */
final class FaultRounds {
  private static final Set<Fault> UNREACHABLE =
      EnumSet.of(
          Fault.STOPPED,
          Fault.CUT_OFF,
          Fault.DEAF,
          Fault.MUTE,
          Fault.SWITCHED_OFF,
          Fault.ISOLATED,
          Fault.ISOLATED_INBOUND,
          Fault.FLAPPING,
          Fault.MTU_MISMATCH);

  /** A copy on such a machine may leave the volume. */
  private static final Set<Fault> REMOVING = EnumSet.complementOf(EnumSet.of(Fault.DISK_FULL));

  /** Of a volume whose only copy is there: what was not durable yet may be gone. */
  private static final Set<Fault> ENDS_ATTACHMENT =
      EnumSet.of(Fault.SWITCHED_OFF, Fault.DISK_BROKEN);

  private static final int COMPARE_EVERY = 5;

  /** In one of so many rounds the power of the whole site goes. */
  private static final int ROUNDS_A_BLACKOUT = 12;

  /** Nodes copy what they tell every second, or a bit later when they are busy. */
  private static final long TOLD_MILLIS = 1_500;

  /** More than a node's disk has room for. */
  private static final long BALLAST_BYTES = 900L << 20;

  /** One machine's fault in this round. */
  record Strike(Machine machine, Fault fault, double seconds) {
    @Override
    public String toString() {
      return fault == Fault.KILLED
          ? machine + " KILLED"
          : line("%s %s for %.1f s", machine, fault, seconds);
    }
  }

  private final SplittableRandom random;
  private final List<Machine> machines = new ArrayList<>();
  private final List<String> nodes;
  private final List<UsedVolume> volumes;
  private final Set<Fault> faults;
  private final Map<Fault, Integer> counts = new EnumMap<>(Fault.class);

  /** A disk was full in the round before this one. */
  FaultRounds(
      DevCluster cluster,
      SplittableRandom random,
      List<String> nodes,
      List<UsedVolume> volumes,
      Set<Fault> faults)
      throws IOException, InterruptedException {
    for (String node : nodes) {
      Optional<Ballast> ballast =
          faults.contains(Fault.DISK_FULL)
              ? Optional.of(new Ballast(cluster, node, BALLAST_BYTES))
              : Optional.empty();
      machines.add(new Machine(cluster, node, ballast));
    }
    machines.add(new Machine(cluster, "controller", Optional.empty()));
    this.random = random;
    this.nodes = nodes;
    this.volumes = volumes;
    this.faults = EnumSet.copyOf(faults);
  }

  Map<Fault, Integer> counts() {
    return counts;
  }

  void run(double minutes) throws IOException, InterruptedException, ExecutionException {
    long started = System.nanoTime();
    for (int round = 1; secondsSince(started) < minutes * 60; round++) {
      List<Strike> strikes = draw();
      say(line("%4d  %5.0f s: %s", round, secondsSince(started), strikes));
      round(strikes);
      if (round % COMPARE_EVERY == 0) {
        compare();
      }
    }
    compare();
    for (Machine machine : machines) {
      if (machine.ballast().isPresent()) {
        machine.ballast().get().giveBack();
      }
    }
  }

  private void compare() throws IOException, InterruptedException {
    for (UsedVolume volume : volumes) {
      volume.compare(nodes);
    }
  }

  List<Strike> draw() {
    if (faults.contains(Fault.SWITCHED_OFF) && random.nextInt(ROUNDS_A_BLACKOUT) == 0) {
      return machines.stream().map(machine -> strike(machine, Fault.SWITCHED_OFF)).toList();
    }
    List<Machine> calm = new ArrayList<>(machines);
    calm.removeIf(machine -> faults.stream().noneMatch(fault -> fault.canBefall(machine)));
    List<Strike> strikes = new ArrayList<>();
    int count = 1 + random.nextInt(3) * random.nextInt(2);
    for (int i = 0; i < count; i++) {
      Machine machine = calm.remove(random.nextInt(calm.size()));
      strikes.add(strike(machine, drawFault(machine)));
    }
    return List.copyOf(strikes);
  }

  /** Most are short, as on real machines; some last a minute. */
  private Strike strike(Machine machine, Fault fault) {
    counts.merge(fault, 1, Integer::sum);
    return new Strike(machine, fault, Math.exp(random.nextDouble() * Math.log(60)));
  }

  private Fault drawFault(Machine machine) {
    List<Fault> possible = faults.stream().filter(fault -> fault.canBefall(machine)).toList();
    int left = random.nextInt(possible.stream().mapToInt(fault -> fault.weight).sum());
    for (Fault fault : possible) {
      left -= fault.weight;
      if (left < 0) {
        return fault;
      }
    }
    throw new AssertionError();
  }

  void round(List<Strike> strikes) throws IOException, InterruptedException, ExecutionException {
    List<UsedVolume> mayFail = new ArrayList<>();
    List<UsedVolume> mayLosePower = new ArrayList<>();
    for (UsedVolume volume : volumes) {
      if (mayLoseAllCopies(volume, strikes, ENDS_ATTACHMENT)) {
        mayFail.add(volume);
      }
      if (mayLoseAllCopies(volume, strikes, Set.of(Fault.SWITCHED_OFF))) {
        mayLosePower.add(volume);
      }
    }
    long begun = System.nanoTime();
    for (Strike strike : strikes) {
      Thread.sleep(random.nextInt(1_000));
      strike.fault.begin(strike.machine);
    }
    // Faults end when their time has come, not when the moves are done: if most copies are away, a
    // volume becomes a device only once one of them is back.
    FutureTask<Void> moves = Beside.begin(() -> moveVolumes(strikes));
    for (Strike strike :
        strikes.stream().sorted(Comparator.comparingDouble(Strike::seconds)).toList()) {
      Thread.sleep(Math.max(0, (long) ((strike.seconds - secondsSince(begun)) * 1000)));
      strike.fault.end(strike.machine);
    }
    moves.get();
    for (UsedVolume volume : volumes) {
      boolean lost =
          struck(strikes, volume.consumer(), Set.of(Fault.SWITCHED_OFF)).isPresent()
              || (mayFail.contains(volume) && volume.fails());
      if (mayLosePower.contains(volume)) {
        volume.powerLost();
      }
      volume.recover(lost, nodes.get(random.nextInt(nodes.size())));
    }
    // What a node told may be from before a copy left the set: then the next fault could take the
    // power from the only one that is left.
    Thread.sleep(TOLD_MILLIS);
    for (UsedVolume volume : volumes) {
      var _ = volume.awaitSettled(nodes);
    }
    for (Strike strike : strikes) {
      if (ENDS_ATTACHMENT.contains(strike.fault) && strike.machine.ballast().isPresent()) {
        strike.machine.ballast().get().useAgain();
      }
    }
  }

  /**
   * Whether the others may have left the volume when this befalls the last copy. Reads of a broken
   * disk fail then; and what it had not made durable may be gone, so the attachment ends.
   */
  private boolean mayLoseAllCopies(UsedVolume volume, List<Strike> strikes, Set<Fault> by)
      throws IOException, InterruptedException {
    if (strikes.stream().noneMatch(strike -> by.contains(strike.fault))) {
      return false;
    }
    List<String> holders = volume.holders(nodes);
    return holders.stream().anyMatch(node -> struck(strikes, node, by).isPresent())
        && holders.stream().allMatch(node -> struck(strikes, node, REMOVING).isPresent());
  }

  /** Volumes leave machines that do not answer, some of them, and now and then others. */
  private void moveVolumes(List<Strike> strikes) throws IOException, InterruptedException {
    if (strikes.stream().anyMatch(strike -> strike.machine.name().equals("controller"))) {
      return;
    }
    List<String> calm =
        nodes.stream()
            .filter(node -> struck(strikes, node, EnumSet.allOf(Fault.class)).isEmpty())
            .toList();
    for (UsedVolume volume : volumes) {
      if (calm.isEmpty() || random.nextInt(2) > 0) {
        continue;
      }
      String next = calm.get(random.nextInt(calm.size()));
      if (struck(strikes, volume.consumer(), UNREACHABLE).isPresent()) {
        volume.takeAway(next);
      } else if (strikes.size() == 1 && !next.equals(volume.consumer())) {
        volume.move(next);
      }
    }
  }

  private static Optional<Strike> struck(List<Strike> strikes, String machine, Set<Fault> by) {
    return strikes.stream()
        .filter(strike -> strike.machine.name().equals(machine) && by.contains(strike.fault))
        .findAny();
  }
}
