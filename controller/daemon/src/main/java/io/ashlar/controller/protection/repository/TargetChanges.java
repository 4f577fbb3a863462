package io.ashlar.controller.protection.repository;

import static java.util.Objects.requireNonNullElse;

import com.google.common.collect.Iterators;
import io.ashlar.backup.RepositoryKeys;
import io.ashlar.control.v1.ListManifestsRequest;
import io.ashlar.controller.cluster.request.Deadline;
import io.ashlar.controller.platform.Platform;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.state.RefusedException.Kind;
import io.ashlar.controller.state.backup.TargetRecord;
import io.ashlar.controller.state.backup.TargetSpec;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Tries a target's new settings before they are saved, so that a mistake does not stop its backups.
 * A probe can outlast a request, whose repetition then joins it. Thread-safe.
 */
public final class TargetChanges {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  /** An older result is from a request that was abandoned. */
  private static final Duration RESULT_LIFE = Duration.ofSeconds(10);

  private final Map<TargetSpec, Probe> probes = new ConcurrentHashMap<>();

  private static final class Probe {
    volatile Optional<String> failure = Optional.empty();
    volatile boolean done;
  }

  public void requireUsable(
      String name,
      TargetRecord old,
      TargetSpec next,
      Movers movers,
      TargetCredentials credentials,
      Deadline deadline) {
    if (old.initialized().equals(next.location()) && old.key().isPresent() != next.encrypts()) {
      throw refusal(
          name,
          next.encrypts()
              ? RepositoryKeys.notEncrypted().getMessage()
              : "the repository is encrypted: repeat --encrypted or --key-secret, because a change"
                  + " replaces all fields");
    }
    if (!old.available() || accessOf(old.spec()).equals(accessOf(next))) {
      return;
    }
    Probe probe =
        probes.computeIfAbsent(next, _ -> start(old.toBeListed(next), movers, credentials));
    while (!probe.done) {
      if (!deadline.pause(Movers.POLL_INTERVAL)) {
        throw new RefusedException(
            Kind.IN_PROGRESS, "the new settings of backup target '%s' are being checked", name);
      }
    }
    probes.remove(next, probe);
    Optional<String> failure = probe.failure;
    if (failure.isPresent()) {
      throw refusal(name, old.toBeListed(next).withAdvice(name, failure.get()));
    }
  }

  /** The settings that decide whether a listing works. */
  private static List<Object> accessOf(TargetSpec spec) {
    return List.of(
        spec.location(),
        spec.region(),
        spec.ca(),
        spec.secret(),
        spec.workloadIdentity(),
        spec.virtualHosted(),
        spec.keySecret(),
        spec.asOf());
  }

  private Probe start(TargetRecord target, Movers movers, TargetCredentials credentials) {
    Probe probe = new Probe();
    Platform platform = movers.platform();
    var _ =
        platform.after(
            Duration.ZERO,
            "target-probe",
            () -> {
              try {
                list(target, movers, credentials);

              } catch (RuntimeException failed) {
                probe.failure =
                    Optional.of(requireNonNullElse(failed.getMessage(), failed.toString()));
              }
              probe.done = true;
              var _ =
                  platform.after(
                      RESULT_LIFE, "target-probe", () -> probes.remove(target.spec(), probe));
            });
    return probe;
  }

  /** On a random node, so that a repeated request gets past one that cannot reach the target. */
  private static void list(TargetRecord target, Movers movers, TargetCredentials credentials) {
    var _ =
        movers.onAnyNode(
            movers.platform().rng().nextInt(Integer.MAX_VALUE),
            node -> listOn(node, target, movers, credentials));
  }

  private static int listOn(
      String node, TargetRecord target, Movers movers, TargetCredentials credentials) {
    ListManifestsRequest request =
        ListManifestsRequest.newBuilder()
            .setTarget(
                credentials.access(new TargetKeys(movers, credentials).sync(target, node).target()))
            .setCreate(target.mayCreate())
            .build();
    return movers.call(node, TIMEOUT, stub -> Iterators.size(stub.listManifests(request)));
  }

  private static RefusedException refusal(String name, String why) {
    return new RefusedException(
        Kind.WRONG_STATE, "backup target '%s' keeps its settings: %s", name, why);
  }
}
