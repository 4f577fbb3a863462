package io.ashlar.controller.api;

import io.ashlar.controller.access.Authenticator;
import io.ashlar.controller.backup.BackupContext;
import io.ashlar.controller.backup.Backups;
import io.ashlar.controller.backup.Images;
import io.ashlar.controller.backup.Restores;
import io.ashlar.controller.backup.Schedules;
import io.ashlar.controller.backup.Targets;
import io.ashlar.controller.csi.VolumeWork;
import io.ashlar.controller.nodes.Trust;
import io.ashlar.controller.telemetry.EventLog;
import io.ashlar.http.GuardedHttp;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Serves the API and the web UI on a Unix socket, and optionally over HTTPS. */
public final class ApiServer implements AutoCloseable {
  static final String ROOT = "/api/v1";

  /**
   * @param tlsFolder with {@code tls.crt} and {@code tls.key}; null for a certificate from the
   *     cluster's authority
   * @param tokenFile with one admin token; may be null
   * @param usersFile with named tokens and their roles; may be null
   * @param dnsName for a certificate from the cluster's authority
   */
  public record Remote(
      InetSocketAddress listen, Path tlsFolder, Path tokenFile, Path usersFile, String dnsName) {
    public Remote(InetSocketAddress listen, Path tlsFolder, Path tokenFile) {
      this(listen, tlsFolder, tokenFile, null, "localhost");
    }
  }

  private final GuardedHttp local;
  private final Optional<HttpsListener> remote;

  /**
   * Binds and serves.
   *
   * @param trust of the daemons; none where they talk in plain text
   * @throws IOException if a socket or port cannot be bound, or a file not be read
   * @deprecated pass an {@link ApiContext}
   */
  @Deprecated
  public ApiServer(VolumeWork work, Optional<Trust> trust, Path socket, Optional<Remote> remote)
      throws IOException {
    this(
        new Router(
            coreResources(ApiContext.withoutTelemetry(work.services(), trust, null)),
            new AuditLog(new EventLog(Optional.empty()))),
        trust,
        Optional.empty(),
        socket,
        remote);
  }

  /**
   * The same, with {@code /cluster}.
   *
   * @deprecated pass an {@link ApiContext}
   */
  @Deprecated
  public ApiServer(
      VolumeWork work,
      Optional<Trust> trust,
      Supplier<ClusterStatus> status,
      Path socket,
      Optional<Remote> remote)
      throws IOException {
    this(
        ApiContext.withoutTelemetry(work.services(), trust, status),
        Optional.empty(),
        socket,
        remote);
  }

  /** Binds and serves. {@code users} authenticates the orchestrator's users. */
  public ApiServer(
      ApiContext context, Optional<Authenticator> users, Path socket, Optional<Remote> remote)
      throws IOException {
    this(
        new Router(resources(context), new AuditLog(context.reports().localEvents())),
        context.trust(),
        users,
        socket,
        remote);
  }

  private ApiServer(
      Router router,
      Optional<Trust> trust,
      Optional<Authenticator> users,
      Path socket,
      Optional<Remote> remote)
      throws IOException {
    this.local = GuardedHttp.on(socket, config -> router.configure(config, _ -> Session.LOCAL));
    try {
      this.remote =
          remote.isPresent()
              ? Optional.of(new HttpsListener(remote.get(), trust, users, router))
              : Optional.empty();
    } catch (IOException | RuntimeException failed) {
      local.close();
      throw failed;
    }
  }

  static List<Resource> resources(ApiContext context) {
    List<Resource> all = new ArrayList<>(coreResources(context));
    all.add(new ClusterResource(context.status()));
    all.add(new RecoveryResource(context));
    all.add(new StatusResource(context));
    all.add(new WhatIfResource(context));
    all.add(new AttachmentsResource(context));
    all.add(new PowerLossResource(context));
    all.add(new DisksResource(context));
    all.add(new IoResource(context));
    all.add(new EventsResource(context));
    all.add(new SessionResource());
    if (context.backups() != null) {
      all.addAll(backupResources(context, context.backups()));
    }
    return all;
  }

  static List<Resource> backupResources(ApiContext context, BackupContext backups) {
    return List.of(
        new BackupsResource(context, new Backups(backups)),
        new TargetsResource(new Targets(backups)),
        new SchedulesResource(new Schedules(backups)),
        new RestoresResource(context, new Restores(backups)),
        new ImagesResource(context, new Images(backups)));
  }

  private static List<Resource> coreResources(ApiContext context) {
    return List.of(
        new VolumesResource(context), new SnapshotsResource(context), new NodesResource(context));
  }

  /** New connections get the current certificate. */
  public void reloadCertificate() {
    remote.ifPresent(HttpsListener::reloadCertificate);
  }

  /** Of the one with TLS; 0 without it. */
  public int port() {
    return remote.map(HttpsListener::port).orElse(0);
  }

  @Override
  public void close() {
    remote.ifPresent(HttpsListener::close);
    local.close();
  }
}
