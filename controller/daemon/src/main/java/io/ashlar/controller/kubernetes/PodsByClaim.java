package io.ashlar.controller.kubernetes;

import io.ashlar.controller.platform.orchestrator.ClaimUsers;
import io.ashlar.guard.ThreadFailures;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Watches pods only while operators ask about them, because clusters have many. Thread-safe. */
public final class PodsByClaim implements ClaimUsers, AutoCloseable {
  private static final Duration IDLE_TIMEOUT = Duration.ofMinutes(5);
  private static final Executor THREADS = Thread::startVirtualThread;

  private record User(String pod, List<String> claims) {}

  private final KubernetesClient client;
  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(Thread.ofVirtual().name("pod-watch").factory());
  private Optional<CompletableFuture<Projection<User>>> watch = Optional.empty();
  private long usedAtNanos;

  public PodsByClaim(KubernetesClient client) {
    this.client = client;
    var _ =
        timer.scheduleWithFixedDelay(
            ThreadFailures.repeatable(this::stopIfIdle), 1, 1, TimeUnit.MINUTES);
  }

  @Override
  public Optional<Map<String, List<String>>> byClaim() {
    return start()
        .thenApply(Optional::of)
        .exceptionally(_ -> Optional.empty())
        .completeOnTimeout(Optional.empty(), 1, TimeUnit.SECONDS)
        .join()
        .map(PodsByClaim::index);
  }

  private static Map<String, List<String>> index(Projection<User> users) {
    Map<String, List<String>> pods = new HashMap<>();
    for (User user : users.all().sorted(Comparator.comparing(User::pod)).toList()) {
      user.claims()
          .forEach(claim -> pods.computeIfAbsent(claim, _ -> new ArrayList<>()).add(user.pod()));
    }
    return pods;
  }

  private synchronized CompletableFuture<Projection<User>> start() {
    usedAtNanos = System.nanoTime();
    if (watch.isEmpty() || watch.get().isCompletedExceptionally()) {
      watch =
          Optional.of(
              CompletableFuture.supplyAsync(
                  () -> new Projection<>(client, client.pods().inAnyNamespace(), PodsByClaim::user),
                  THREADS));
    }
    return watch.get();
  }

  private static Optional<User> user(Pod pod) {
    List<String> claims =
        pod.getSpec().getVolumes().stream()
            .flatMap(volume -> Pods.claimName(pod, volume).stream())
            .map(claim -> pod.getMetadata().getNamespace() + "/" + claim)
            .distinct()
            .toList();
    return claims.isEmpty() || Pods.hasTerminated(pod)
        ? Optional.empty()
        : Optional.of(new User(pod.getMetadata().getName(), claims));
  }

  private synchronized void stopIfIdle() {
    if (System.nanoTime() - usedAtNanos > IDLE_TIMEOUT.toNanos()) {
      stop();
    }
  }

  private synchronized void stop() {
    if (watch.isPresent()) {
      var _ = watch.get().thenAccept(Projection::close);
    }
    watch = Optional.empty();
  }

  @Override
  public void close() {
    timer.shutdownNow();
    stop();
  }
}
