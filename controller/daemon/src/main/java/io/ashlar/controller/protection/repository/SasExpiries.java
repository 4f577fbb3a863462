package io.ashlar.controller.protection.repository;

import io.ashlar.backup.SasToken;
import io.ashlar.controller.metadata.Records.Versioned;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.state.backup.TargetRecord;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * When the targets' SAS tokens expire. Every controller keeps this for its status responses, which
 * must not wait for a Secret. Thread-safe.
 */
public final class SasExpiries {
  private static final Duration INTERVAL = Duration.ofMinutes(1);

  private record Reading(
      Versioned<TargetRecord> target,
      long nanos,
      Optional<Instant> warningTime,
      Optional<Instant> expiry) {}

  private final Map<String, Reading> readings = new ConcurrentHashMap<>();

  /** The targets whose Secret should be read. Forgets those that have none any more. */
  public List<String> due(List<Versioned<TargetRecord>> targets, long nanos) {
    List<Versioned<TargetRecord>> onAzure =
        targets.stream().filter(it -> it.value().spec().onAzure()).toList();
    readings.keySet().retainAll(onAzure.stream().map(Versioned::key).toList());
    return onAzure.stream()
        .filter(it -> {
          Reading last = readings.get(it.key());
          return last == null || !last.target.equals(it) || nanos - last.nanos > INTERVAL.toNanos();
        })
        .map(Versioned::key)
        .toList();
  }

  public void read(Versioned<TargetRecord> target, TargetCredentials credentials, long nanos) {
    Optional<SasToken> token;
    try {
      token =
          Optional.of(credentials.withoutKey(target.value().spec()))
              .filter(it -> it.getAzureKey().isEmpty())
              .map(it -> new SasToken(it.getAzureSasToken()));
    } catch (RefusedException | IllegalArgumentException reportedByTheListing) {
      token = Optional.empty();
    }
    readings.put(
        target.key(),
        new Reading(
            target, nanos, token.flatMap(SasToken::warningTime), token.flatMap(SasToken::expiry)));
  }

  /** The target's expiry, once it is time to warn of it. */
  public Optional<Instant> imminent(String target, Instant now) {
    return Optional.ofNullable(readings.get(target))
        .filter(it -> it.warningTime.filter(now::isAfter).isPresent())
        .flatMap(Reading::expiry);
  }
}
