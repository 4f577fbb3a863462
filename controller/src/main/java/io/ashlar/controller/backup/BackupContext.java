package io.ashlar.controller.backup;

import static io.ashlar.model.Invariants.require;

import io.ashlar.control.v1.TargetAccess;
import io.ashlar.controller.csi.VolumeWork;
import io.ashlar.controller.internal.history.Histories;
import io.ashlar.controller.internal.request.Deadline;
import io.ashlar.controller.internal.service.Services;
import io.ashlar.controller.nodes.NodeChannels;
import io.ashlar.controller.orchestrator.Events;
import io.ashlar.controller.reconcile.Cluster;
import io.ashlar.controller.state.VolumeKeys;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.state.backup.TargetSpec;
import io.ashlar.controller.store.Records.Versioned;
import java.time.Duration;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;

/** What the parts of this package work with. */
public record BackupContext(
    Services services,
    Catalog catalog,
    NodeChannels channels,
    BackupEnvironment environment,
    Events events) {
  /**
   * @deprecated pass {@link Services}
   */
  @Deprecated
  public BackupContext(
      VolumeWork work,
      Catalog catalog,
      NodeChannels channels,
      BackupEnvironment environment,
      Events events) {
    this(work.services(), catalog, channels, environment, events);
  }

  /**
   * @deprecated use {@link #services}
   */
  @Deprecated
  public VolumeWork work() {
    return VolumeWork.of(services);
  }

  /** For callers that wait less. */
  public BackupContext waiting(Duration longest) {
    return new BackupContext(services.waiting(longest), catalog, channels, environment, events);
  }

  public Histories histories() {
    return services.histories();
  }

  Cluster cluster() {
    return services.cluster();
  }

  /** For a request that starts now. */
  Deadline deadline() {
    return services.deadline();
  }

  long epochMillis() {
    return cluster().platform().epochMillis();
  }

  Movers movers() {
    return new Movers(channels, cluster().nodes(), cluster().platform());
  }

  Map<String, String> secret(String nameOrEmpty) {
    return nameOrEmpty.isEmpty() ? Map.of() : environment.secret(nameOrEmpty);
  }

  String randomId() {
    return HexFormat.of().toHexDigits(cluster().rng().nextLong());
  }

  Optional<VolumeRecord> cachedVolume(String id) {
    return VolumeKeys.ofId(id)
        .flatMap(cluster().volumes().cached()::get)
        .map(Versioned::value)
        .filter(it -> it.id().value().equals(id));
  }

  /** Credentials are read for every job, so that rotation needs no restart. */
  TargetAccess access(String target) {
    TargetSpec spec = catalog.target(target).value().spec();
    spec.validate();
    Map<String, String> secret = secret(spec.secret());
    TargetAccess access =
        TargetAccess.newBuilder()
            .setUrl(spec.url())
            .setEndpoint(spec.endpoint())
            .setRegion(spec.region().isEmpty() ? "us-east-1" : spec.region())
            .setCa(spec.ca())
            .setVirtualHosted(spec.virtualHosted())
            .setWorkloadIdentity(spec.workloadIdentity())
            .setBytesPerSecond(spec.bytesPerSecond())
            .setAccessKeyId(secret.getOrDefault("AWS_ACCESS_KEY_ID", "").strip())
            .setSecretAccessKey(secret.getOrDefault("AWS_SECRET_ACCESS_KEY", "").strip())
            .setSessionToken(secret.getOrDefault("AWS_SESSION_TOKEN", "").strip())
            .build();
    require(
        spec.secret().isEmpty()
            || !(access.getAccessKeyId().isEmpty() || access.getSecretAccessKey().isEmpty()),
        "secret '%s' needs the entries AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY",
        spec.secret());
    return access;
  }
}
