package io.ashlar.controller.protection.hook;

import com.google.common.collect.Comparators;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.MultimapBuilder;
import com.google.common.collect.Multimaps;
import io.ashlar.controller.cluster.Cluster;
import io.ashlar.controller.platform.Step;
import io.ashlar.controller.platform.orchestrator.Events;
import io.ashlar.controller.platform.orchestrator.HookPods;
import io.ashlar.controller.platform.orchestrator.HookPods.HookPod;
import io.ashlar.controller.state.Attempt;
import io.ashlar.controller.state.ClaimState;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.state.VolumeRecord;
import java.time.Duration;
import java.util.Collection;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs pods' commands around a scheduled snapshot. Thread-safe.
 *
 * <p>Invariant: a pod is marked from before its pre hook until its post hook has run. The mark is
 * on the pod, so it outlasts the leader, the schedule and the metadata store.
 */
public final class Hooks {
  private static final Logger log = LoggerFactory.getLogger(Hooks.class);
  private static final Duration SWEEP_INTERVAL = Duration.ofSeconds(20);

  /** How long an application waits for its snapshot. */
  private static final Duration PAUSE_MAX = Duration.ofMinutes(1);

  /** The least time that a frequent schedule leaves the hooks of a group. */
  private static final Duration BUDGET_MIN = Duration.ofSeconds(30);

  /** Past the deadline, a post hook is still started. */
  private static final Duration POST_WAIT_MIN = Duration.ofSeconds(5);

  /** Outlasts the retries of a schedule's run. */
  public static final Duration RUN_LIFE = Duration.ofMinutes(10);

  private final Cluster cluster;
  private final Optional<HookPods> port;
  private final Events events;

  /** The UIDs of the pods whose hooks this controller is running. */
  private final Set<String> busy = ConcurrentHashMap.newKeySet();

  /** Those that have begun, by the name of their snapshot or backup. */
  private final Map<String, Run> runs = new ConcurrentHashMap<>();

  private volatile long sweptNanos;

  public Hooks(Cluster cluster, Optional<HookPods> port, Events events) {
    this.cluster = cluster;
    this.port = port;
    this.events = events;
    sweptNanos = cluster.platform().nanos() - SWEEP_INTERVAL.toNanos();
  }

  public Optional<Run> begun(String name) {
    return Optional.ofNullable(runs.get(name));
  }

  /** Empty if no pod of these volumes has a hook. */
  public Optional<Run> of(List<VolumeRecord> volumes, Duration interval) {
    if (port.isEmpty()) {
      return Optional.empty();
    }
    // One namespace must not keep others paused, or without snapshots, beyond the next run.
    boolean shared = volumes.stream().map(Hooks::namespaceOf).distinct().count() > 1;
    Run run =
        new Run(
            volumes,
            shared
                ? Comparators.min(HookCommands.TIMEOUT_MAX, Comparators.max(BUDGET_MIN, interval))
                : HookCommands.TIMEOUT_MAX);
    for (ClaimState claim :
        volumes.stream()
            .filter(it -> it.membership().inUse())
            .flatMap(it -> it.spec().claim().stream())
            .toList()) {
      try {
        port.get()
            .using(claim.namespace(), claim.name())
            .forEach(it -> (it.permitted() ? run.pods : run.skipped).put(it.uid(), it));
      } catch (RefusedException failed) {
        run.failures.put(
            claim.namespace(), "the hooks could not be looked up: " + failed.getMessage());
      }
    }
    return Optional.of(run)
        .filter(it -> !(it.pods.isEmpty() && it.skipped.isEmpty() && it.failures.isEmpty()));
  }

  public boolean wantsSweep() {
    return port.isPresent() && cluster.platform().nanos() - sweptNanos >= SWEEP_INTERVAL.toNanos();
  }

  /**
   * Runs the post hooks that an earlier leader, a deleted schedule or a failed request has left.
   */
  public Step sweep() {
    sweptNanos = cluster.platform().nanos();
    runs.values().stream()
        .filter(it -> !it.ended && it.isOverdue())
        .forEach(it -> inBackground(() -> it.end(false)));
    runs.values().removeIf(it -> it.ended && it.isOlderThan(RUN_LIFE));
    for (HookPod pod : port.orElseThrow().marked()) {
      if (busy.add(pod.uid())) {
        inBackground(() -> sweepPod(pod));
      }
    }
    return Step.DONE;
  }

  private void inBackground(Runnable hook) {
    var _ = cluster.platform().after(Duration.ZERO, "late-post-hook", hook);
  }

  private void sweepPod(HookPod pod) {
    try {
      finishLeftover(pod, HookCommands.TIMEOUT_MAX);
    } catch (RefusedException | IllegalArgumentException failed) {
      log.warn(
          "post hook is still due pod={}/{} reason=\"{}\"",
          pod.namespace(),
          pod.name(),
          failed.getMessage());
    } finally {
      busy.remove(pod.uid());
    }
  }

  private void finishLeftover(HookPod pod, Duration left) {
    HookPods api = port.orElseThrow();
    if (api.markOf(pod).isPresent()) {
      String token = cluster.randomId();
      api.mark(pod, token); // tells a deposed leader that its snapshot may be too late
      String outcome = post(pod, token, left).orElse("succeeded");
      log.warn("post hook ran late pod={}/{} outcome=\"{}\"", pod.namespace(), pod.name(), outcome);
    }
  }

  private Optional<String> post(HookPod pod, String token, Duration left) {
    HookCommands commands = HookCommands.of(pod.annotations());
    Optional<String> failure =
        exec(
            pod,
            commands.post(),
            Comparators.min(commands.timeout(), Comparators.max(POST_WAIT_MIN, left)));
    port.orElseThrow().unmark(pod, token);
    return failure;
  }

  private Optional<String> exec(HookPod pod, List<String> command, Duration timeout) {
    return command.isEmpty() ? Optional.empty() : port.orElseThrow().exec(pod, command, timeout);
  }

  /** The hooks of one snapshot or group. */
  public final class Run {
    private final List<VolumeRecord> volumes;
    private final Map<String, HookPod> pods = new LinkedHashMap<>();
    private final Map<String, HookPod> skipped = new LinkedHashMap<>();

    /** For all pre hooks together, and again for the post hooks. */
    private final Duration budget;

    /** By namespace. */
    private final ListMultimap<String, String> failures =
        Multimaps.synchronizedListMultimap(
            MultimapBuilder.linkedHashKeys().arrayListValues().build());

    private final Deque<HookPod> marked = new ConcurrentLinkedDeque<>();

    public final String token = cluster.randomId();
    private volatile long begunNanos;
    private volatile boolean ended;

    private Run(List<VolumeRecord> volumes, Duration budget) {
      this.volumes = volumes;
      this.budget = budget;
    }

    /** Runs the pre hooks, once. False while a pod is between the hooks of another run. */
    public synchronized boolean begin(String name) {
      if (runs.containsKey(name)) {
        return true;
      }
      List<String> locked = pods.keySet().stream().sorted().takeWhile(busy::add).toList();
      if (locked.size() < pods.size()) {
        locked.forEach(busy::remove);
        return false;
      }
      try {
        skipped.values().forEach(this::reportSkipped);
        Supplier<Duration> left = countdown();
        byNamespace(pods.values(), pod -> attempt(pod, "pre", () -> pre(pod, left)));
      } finally {
        begunNanos = cluster.platform().nanos();
        runs.put(name, this);
      }
      return true;
    }

    private Supplier<Duration> countdown() {
      long startNanos = cluster.platform().nanos();
      return () ->
          budget.minusSeconds(
              Duration.ofNanos(cluster.platform().nanos() - startNanos).toSeconds());
    }

    /** In order within a namespace, and the namespaces concurrently. */
    private void byNamespace(Collection<HookPod> all, Consumer<HookPod> hook) {
      var _ =
          cluster
              .platform()
              .concurrently(
                  Multimaps.index(all, HookPod::namespace).asMap().values().stream()
                      .<Supplier<Boolean>>map(own ->
                          () -> {
                            own.forEach(hook);
                            return true;
                          })
                      .toList(),
                  _ -> false);
    }

    public boolean isOverdue() {
      return isOlderThan(PAUSE_MAX);
    }

    private boolean isOlderThan(Duration age) {
      return cluster.platform().nanos() - begunNanos > age.toNanos();
    }

    /** Runs the post hooks, once. */
    public synchronized void end(boolean snapshotTaken) {
      if (ended) {
        return;
      }
      ended = true;
      try {
        Supplier<Duration> left = countdown();
        byNamespace(
            marked,
            pod -> {
              attempt(
                  pod,
                  "pre",
                  () ->
                      snapshotTaken && port.orElseThrow().markOf(pod).equals(Optional.of(token))
                          ? Optional.empty()
                          : Optional.of("may not have lasted until the snapshot"));
              attempt(pod, "post", () -> post(pod, token, left.get()));
            });
      } finally {
        busy.removeAll(pods.keySet());
      }
    }

    private Optional<String> pre(HookPod pod, Supplier<Duration> left) {
      if (!left.get().isPositive()) {
        return Optional.of(
            "did not run: earlier hooks took all of the %d s".formatted(budget.toSeconds()));
      }
      HookCommands commands = HookCommands.of(pod.annotations());
      finishLeftover(pod, left.get());
      port.orElseThrow().mark(pod, token);
      marked.push(pod);
      return exec(
          pod,
          commands.pre(),
          Comparators.min(commands.timeout(), Comparators.max(Duration.ofSeconds(1), left.get())));
    }

    private void attempt(HookPod pod, String which, Supplier<Optional<String>> hook) {
      Optional<String> failure;
      try {
        failure = hook.get();
      } catch (RefusedException | IllegalArgumentException failed) {
        failure = Optional.of("failed: " + failed.getMessage());
      }
      failure
          .map(it ->
              "the %s-snapshot hook of pod %s/%s %s"
                  .formatted(which, pod.namespace(), pod.name(), it))
          .ifPresent(text -> report(pod, "HookFailed", text));
    }

    private void reportSkipped(HookPod pod) {
      report(
          pod,
          "HookSkipped",
          ("the hooks of pod %s/%s were skipped: its namespace needs a RoleBinding of the"
                  + " ClusterRole ashlar-hooks to the service account ashlar-controller")
              .formatted(pod.namespace(), pod.name()));
    }

    private void report(HookPod pod, String reason, String text) {
      failures.put(pod.namespace(), text);
      volumes.stream()
          .filter(it -> namespaceOf(it).equals(pod.namespace()))
          .forEach(
              it -> events.volume(it.id(), Events.warning(reason, "Scheduled snapshot: %s", text)));
    }

    /**
     * For the volume's owner, who must not learn of other namespaces. Empty if no hook has failed.
     */
    public String failureFor(VolumeRecord volume) {
      List<String> own = failures.get(namespaceOf(volume));
      return own.isEmpty() && !failures.isEmpty()
          ? "a hook of another volume of its group failed"
          : Attempt.ended(String.join("; ", own)).message();
    }

    public Optional<String> firstFailure() {
      return failures.values().stream().findFirst();
    }
  }

  public static String namespaceOf(VolumeRecord volume) {
    return volume.spec().claim().map(ClaimState::namespace).orElse("");
  }
}
