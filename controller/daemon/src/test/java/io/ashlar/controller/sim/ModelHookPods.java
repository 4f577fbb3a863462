package io.ashlar.controller.sim;

import io.ashlar.controller.cluster.history.Histories;
import io.ashlar.controller.platform.orchestrator.HookPods;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.state.VolumeSnapshot;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** A pod for each claim, which its hooks freeze and thaw. */
final class ModelHookPods implements HookPods {
  private static final Duration FROZEN_MAX = Duration.ofMinutes(5);

  boolean optedIn;
  boolean preTimesOut;
  boolean postUnreachable;

  /** The names of the snapshots that were taken while their pod was frozen. */
  final Set<String> consistent = new HashSet<>();

  private final World world;
  private final Map<String, String> marks = new TreeMap<>();
  private final Map<String, Freeze> frozen = new TreeMap<>();

  private record Freeze(long sinceNanos, List<String> earlierSnapshots) {}

  ModelHookPods(World world) {
    this.world = world;
  }

  boolean isFrozen(String claim) {
    return frozen.containsKey(claim);
  }

  void checkRound() {
    frozen.forEach((pod, freeze) -> {
      world.activity++;
      Violation.require(
          world.loop.since(freeze.sinceNanos).compareTo(FROZEN_MAX) < 0,
          "a pod stays frozen: %s",
          pod);
    });
  }

  private static HookPod pod(String claim) {
    return new HookPod(
        ModelSite.NAMESPACE, claim, claim, "app", Map.of(PRE, "freeze", POST, "thaw"), true);
  }

  @Override
  public List<HookPod> using(String namespace, String claim) {
    return optedIn ? List.of(pod(claim)) : List.of();
  }

  @Override
  public List<HookPod> marked() {
    return marks.keySet().stream().map(ModelHookPods::pod).toList();
  }

  @Override
  public Optional<String> markOf(HookPod pod) {
    return Optional.ofNullable(marks.get(pod.name()));
  }

  @Override
  public void mark(HookPod pod, String token) {
    marks.put(pod.name(), token);
  }

  @Override
  public void unmark(HookPod pod, String token) {
    marks.remove(pod.name(), token);
  }

  @Override
  public Optional<String> exec(HookPod pod, List<String> command, Duration timeout) {
    List<String> taken =
        world.records().stream()
            .filter(it -> Histories.claimOf(it).equals(pod.namespace() + "/" + pod.name()))
            .flatMap(it -> ModelSite.snapshots(it).stream())
            .map(VolumeSnapshot::name)
            .toList();
    if (command.getLast().equals("freeze")) {
      Violation.require(
          frozen.put(pod.name(), new Freeze(world.loop.now(), taken)) == null,
          "the hooks of a pod overlap: %s",
          pod.name());
      return Optional.of("timed out").filter(_ -> preTimesOut);
    }
    if (postUnreachable) {
      throw new RefusedException(RefusedException.Kind.UNREACHABLE, "the kubelet does not respond");
    }
    Optional.ofNullable(frozen.remove(pod.name()))
        .filter(_ -> !preTimesOut)
        .ifPresent(freeze ->
            taken.stream()
                .filter(it -> !freeze.earlierSnapshots.contains(it))
                .forEach(consistent::add));
    return Optional.empty();
  }
}
