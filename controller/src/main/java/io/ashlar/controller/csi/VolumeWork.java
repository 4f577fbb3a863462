package io.ashlar.controller.csi;

import io.ashlar.controller.csi.internal.CsiCalls;
import io.ashlar.controller.internal.request.VolumeRecords;
import io.ashlar.controller.internal.service.Services;
import io.ashlar.controller.keys.WrappingKeys;
import io.ashlar.controller.reconcile.Attention;
import io.ashlar.controller.reconcile.Cluster;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.store.Records.Versioned;
import io.ashlar.keys.KeySources;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * @deprecated use {@link Services}
 */
@Deprecated
public record VolumeWork(
    Cluster cluster,
    Attention attention,
    VolumeWaits waits,
    ClaimLabels claims,
    Duration longestWait,
    Optional<Path> keyFile,
    WrappingKeys keys) {

  /** Without a cluster key or Vault login. */
  public VolumeWork(
      Cluster cluster,
      Attention attention,
      VolumeWaits waits,
      ClaimLabels claims,
      Duration longestWait,
      Optional<Path> keyFile) {
    this(
        cluster,
        attention,
        waits,
        claims,
        longestWait,
        keyFile,
        new WrappingKeys(new KeySources(keyFile, Optional.empty()), Optional.empty()));
  }

  /** The inverse of {@link #services}. */
  public static VolumeWork of(Services services) {
    Services.Ports ports = services.ports();
    return new VolumeWork(
        ports.cluster(),
        ports.attention(),
        new VolumeWaits(ports.watch()),
        ports.claims() instanceof ClaimLabels labels ? labels : ports.claims()::of,
        services.timeout(),
        ports.keys().supplied().keyFile(),
        ports.keys());
  }

  public Services services() {
    return Services.create(
        new Services.Ports(cluster, attention, waits == null ? null : waits.watch, claims, keys),
        longestWait);
  }

  public VolumeWork waiting(Duration longest) {
    return longest.compareTo(longestWait) < 0
        ? new VolumeWork(cluster, attention, waits, claims, longest, keyFile, keys)
        : this;
  }

  public CallDeadline deadline() {
    return new CallDeadline(CsiCalls.deadline(services()));
  }

  public Optional<Versioned<VolumeRecord>> find(String volumeId) {
    return services().records().find(volumeId);
  }

  public Optional<Versioned<VolumeRecord>> findByIdOrName(String idOrName) {
    return services().records().findByIdOrName(idOrName);
  }

  public static RefusedException gone(String volumeId) {
    return VolumeRecords.notFound(volumeId);
  }

  public String problem(String key) {
    return attention.problem(key).map(problem -> ": " + problem).orElse("");
  }
}
