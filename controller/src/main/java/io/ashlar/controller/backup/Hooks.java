package io.ashlar.controller.backup;

import com.google.common.collect.ListMultimap;
import com.google.common.collect.MultimapBuilder;
import io.ashlar.controller.backup.internal.HookPods;
import io.ashlar.controller.backup.internal.HookPods.HookPod;
import io.ashlar.controller.orchestrator.Events;
import io.ashlar.controller.reconcile.Cluster;
import io.ashlar.controller.reconcile.Step;
import io.ashlar.controller.state.ClaimState;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.state.backup.Attempt;
import io.ashlar.model.internal.Feature;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs pods' commands around a scheduled snapshot. Thread-safe.
 *
 * <p>Invariant: a pod is marked from before its pre hook until its post hook has run. The mark is
 * on the pod, so it outlasts the leader, the schedule and the metadata store.
 */
final class Hooks {
  private static final Logger log = LoggerFactory.getLogger(Hooks.class);
  private static final Duration SWEEP_INTERVAL = Duration.ofSeconds(20);

  /** How long an application waits for its snapshot. */
  private static final Duration PAUSE_MAX = Duration.ofMinutes(1);

  /** Outlasts the retries of a schedule's run. */
  static final Duration RUN_LIFE = Duration.ofMinutes(10);

  private final Cluster cluster;
  private final Optional<HookPods> port;
  private final Events events;

  /** The UIDs of the pods whose hooks this controller is running. */
  private final Set<String> busy = ConcurrentHashMap.newKeySet();

  /** Those that have begun, by the name of their snapshot or backup. */
  private final Map<String, Run> runs = new ConcurrentHashMap<>();

  private volatile long sweptNanos;

  Hooks(Cluster cluster, Optional<HookPods> port, Events events) {
    this.cluster = cluster;
    this.port = port;
    this.events = events;
    sweptNanos = cluster.platform().nanos() - SWEEP_INTERVAL.toNanos();
  }

  Optional<Run> begun(String name) {
    return Optional.ofNullable(runs.get(name));
  }

  /** Empty if no pod of these volumes has a hook. */
  Optional<Run> of(List<VolumeRecord> volumes) {
    if (port.isEmpty() || !cluster.volumes().allows(Feature.HOOKS)) {
      return Optional.empty();
    }
    Run run = new Run(volumes);
    for (ClaimState claim :
        volumes.stream()
            .filter(it -> it.membership().inUse())
            .flatMap(it -> it.spec().claim().stream())
            .toList()) {
      try {
        port.get().using(claim.namespace(), claim.name()).forEach(it -> run.pods.put(it.uid(), it));
      } catch (RefusedException failed) {
        run.failures.put(
            claim.namespace(), "the hooks could not be looked up: " + failed.getMessage());
      }
    }
    return Optional.of(run).filter(it -> !(it.pods.isEmpty() && it.failures.isEmpty()));
  }

  boolean wantsSweep() {
    return port.isPresent() && cluster.platform().nanos() - sweptNanos >= SWEEP_INTERVAL.toNanos();
  }

  /**
   * Runs the post hooks that an earlier leader, a deleted schedule or a failed request has left.
   */
  Step sweep() {
    sweptNanos = cluster.platform().nanos();
    runs.values().stream().filter(Run::isOverdue).forEach(it -> it.end(false));
    runs.values().removeIf(it -> it.ended && it.isOlderThan(RUN_LIFE));
    for (HookPod pod : port.orElseThrow().marked()) {
      if (busy.add(pod.uid())) {
        try {
          finishLeftover(pod);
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
    }
    return Step.DONE;
  }

  private void finishLeftover(HookPod pod) {
    HookPods api = port.orElseThrow();
    if (api.markOf(pod).isPresent()) {
      String token = cluster.randomId();
      api.mark(pod, token); // tells a deposed leader that its snapshot may be too late
      String outcome = post(pod, token).orElse("succeeded");
      log.warn("post hook ran late pod={}/{} outcome=\"{}\"", pod.namespace(), pod.name(), outcome);
    }
  }

  private Optional<String> post(HookPod pod, String token) {
    HookCommands commands = HookCommands.of(pod.annotations());
    Optional<String> failure = exec(pod, commands.post(), commands.timeout());
    port.orElseThrow().unmark(pod, token);
    return failure;
  }

  private Optional<String> exec(HookPod pod, List<String> command, Duration timeout) {
    return command.isEmpty() ? Optional.empty() : port.orElseThrow().exec(pod, command, timeout);
  }

  /** The hooks of one snapshot or group. */
  final class Run {
    private final List<VolumeRecord> volumes;
    private final Map<String, HookPod> pods = new LinkedHashMap<>();

    /** By namespace. */
    private final ListMultimap<String, String> failures =
        MultimapBuilder.linkedHashKeys().arrayListValues().build();

    private final Deque<HookPod> marked = new ArrayDeque<>();

    final String token = cluster.randomId();
    private volatile long begunNanos;
    private volatile boolean ended;

    private Run(List<VolumeRecord> volumes) {
      this.volumes = volumes;
    }

    /** Runs the pre hooks, once. False while a pod is between the hooks of another run. */
    synchronized boolean begin(String name) {
      if (runs.containsKey(name)) {
        return true;
      }
      List<String> locked = pods.keySet().stream().sorted().takeWhile(busy::add).toList();
      if (locked.size() < pods.size()) {
        locked.forEach(busy::remove);
        return false;
      }
      try {
        pods.values().forEach(pod -> attempt(pod, "pre", () -> pre(pod)));
      } finally {
        begunNanos = cluster.platform().nanos();
        runs.put(name, this);
      }
      return true;
    }

    boolean isOverdue() {
      return isOlderThan(PAUSE_MAX);
    }

    private boolean isOlderThan(Duration age) {
      return cluster.platform().nanos() - begunNanos > age.toNanos();
    }

    /** Runs the post hooks, once. */
    synchronized void end(boolean snapshotTaken) {
      if (ended) {
        return;
      }
      ended = true;
      try {
        for (HookPod pod : marked) {
          attempt(
              pod,
              "pre",
              () ->
                  snapshotTaken && port.orElseThrow().markOf(pod).equals(Optional.of(token))
                      ? Optional.empty()
                      : Optional.of("may not have lasted until the snapshot"));
          attempt(pod, "post", () -> post(pod, token));
        }
      } finally {
        busy.removeAll(pods.keySet());
      }
    }

    private Optional<String> pre(HookPod pod) {
      HookCommands commands = HookCommands.of(pod.annotations());
      finishLeftover(pod);
      port.orElseThrow().mark(pod, token);
      marked.push(pod);
      return exec(pod, commands.pre(), commands.timeout());
    }

    private void attempt(HookPod pod, String which, Supplier<Optional<String>> hook) {
      Optional<String> failure;
      try {
        failure = hook.get();
      } catch (RefusedException | IllegalArgumentException failed) {
        failure = Optional.of("failed: " + failed.getMessage());
      }
      failure
          .map(
              it ->
                  "the %s-snapshot hook of pod %s/%s %s"
                      .formatted(which, pod.namespace(), pod.name(), it))
          .ifPresent(
              text -> {
                failures.put(pod.namespace(), text);
                volumes.stream()
                    .filter(it -> namespaceOf(it).equals(pod.namespace()))
                    .forEach(
                        it ->
                            events.volume(
                                it.id(),
                                Events.warning("HookFailed", "Scheduled snapshot: %s", text)));
              });
    }

    /**
     * For the volume's owner, who must not learn of other namespaces. Empty if no hook has failed.
     */
    String failureFor(VolumeRecord volume) {
      List<String> own = failures.get(namespaceOf(volume));
      return own.isEmpty() && !failures.isEmpty()
          ? "a hook of another volume of its group failed"
          : Attempt.ended(String.join("; ", own)).message();
    }

    Optional<String> firstFailure() {
      return failures.values().stream().findFirst();
    }
  }

  private static String namespaceOf(VolumeRecord volume) {
    return volume.spec().claim().map(ClaimState::namespace).orElse("");
  }
}
