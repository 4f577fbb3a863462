package io.ashlar.controller.api;

import io.ashlar.controller.api.backup.BackupsResource;
import io.ashlar.controller.api.backup.FilesResource;
import io.ashlar.controller.api.backup.HistoryResource;
import io.ashlar.controller.api.backup.ImagesResource;
import io.ashlar.controller.api.backup.MirrorsResource;
import io.ashlar.controller.api.backup.RestorePlansResource;
import io.ashlar.controller.api.backup.RestoresResource;
import io.ashlar.controller.api.backup.SchedulesResource;
import io.ashlar.controller.api.backup.TargetsResource;
import io.ashlar.controller.api.cluster.AuthorityResource;
import io.ashlar.controller.api.cluster.ClusterKeyResource;
import io.ashlar.controller.api.cluster.ClusterResource;
import io.ashlar.controller.api.cluster.EventsResource;
import io.ashlar.controller.api.cluster.RecoveryResource;
import io.ashlar.controller.api.cluster.StatusResource;
import io.ashlar.controller.api.cluster.WhatIfResource;
import io.ashlar.controller.api.context.ApiServices;
import io.ashlar.controller.api.context.Scope;
import io.ashlar.controller.api.http.AuditLog;
import io.ashlar.controller.api.http.Resource;
import io.ashlar.controller.api.http.Router;
import io.ashlar.controller.api.http.Session;
import io.ashlar.controller.api.http.SessionResource;
import io.ashlar.controller.api.node.DisksResource;
import io.ashlar.controller.api.node.NodesResource;
import io.ashlar.controller.api.snapshot.SnapshotsResource;
import io.ashlar.controller.api.volume.AttachmentsResource;
import io.ashlar.controller.api.volume.BranchesResource;
import io.ashlar.controller.api.volume.ComparisonResource;
import io.ashlar.controller.api.volume.DiagnosisResource;
import io.ashlar.controller.api.volume.IoResource;
import io.ashlar.controller.api.volume.OperationsResource;
import io.ashlar.controller.api.volume.PowerLossResource;
import io.ashlar.controller.api.volume.RepairResource;
import io.ashlar.controller.api.volume.ReplacementsResource;
import io.ashlar.controller.api.volume.RewindResource;
import io.ashlar.controller.api.volume.TrashResource;
import io.ashlar.controller.api.volume.VolumesResource;
import io.ashlar.controller.platform.access.Authenticator;
import io.ashlar.controller.platform.access.CertificateAuthority;
import io.ashlar.controller.protection.BackupContext;
import io.ashlar.controller.protection.Images;
import io.ashlar.controller.protection.Restores;
import io.ashlar.http.GuardedHttp;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Serves the API and the web UI on a Unix socket, and optionally over HTTPS. */
public final class ApiServer implements AutoCloseable {
  /**
   * @param tlsFolder with {@code tls.crt} and {@code tls.key}; null for a certificate from the
   *     cluster's authority
   * @param tokenFile with one admin token; may be null
   * @param usersFile with named tokens and their roles; may be null
   * @param dnsName for a certificate from the cluster's authority
   */
  public record Remote(
      InetSocketAddress listen, Path tlsFolder, Path tokenFile, Path usersFile, String dnsName) {}

  private final GuardedHttp local;
  private final Optional<HttpsListener> remote;

  /**
   * Binds and serves.
   *
   * @param users authenticates the orchestrator's users
   * @throws IOException if a socket or port cannot be bound, or a file cannot be read
   */
  public ApiServer(
      ApiServices api, Optional<Authenticator> users, Path socket, Optional<Remote> remote)
      throws IOException {
    this(
        new Router(resources(api), admission(api), new AuditLog(api.reports().localEvents())),
        api.trust().map(it -> () -> it.authorities().signer()),
        users,
        socket,
        remote);
  }

  private ApiServer(
      Router router,
      Optional<Supplier<CertificateAuthority>> signer,
      Optional<Authenticator> users,
      Path socket,
      Optional<Remote> remote)
      throws IOException {
    this.local = GuardedHttp.on(socket, config -> router.configure(config, _ -> Session.LOCAL));
    try {
      this.remote =
          remote.isPresent()
              ? Optional.of(new HttpsListener(remote.get(), signer, users, router))
              : Optional.empty();
    } catch (IOException | RuntimeException failed) {
      local.close();
      throw failed;
    }
  }

  static List<Resource> resources(ApiServices context) {
    List<Resource> all = new ArrayList<>(coreResources(context));
    all.add(new ClusterResource(context.clusterStatus()));
    all.add(new AuthorityResource(context));
    all.add(new RecoveryResource(context));
    all.add(new StatusResource(context));
    all.add(new ClusterKeyResource(context));
    all.add(new WhatIfResource(context));
    all.add(new AttachmentsResource(context));
    all.add(new PowerLossResource(context));
    all.add(new ComparisonResource(context));
    all.add(new RepairResource(context));
    all.add(new TrashResource(context));
    all.add(new RewindResource(context));
    all.add(new BranchesResource(context));
    all.add(new ReplacementsResource(context));
    all.add(new OperationsResource(context));
    all.add(new DisksResource(context));
    all.add(new IoResource(context));
    all.add(new DiagnosisResource(context));
    all.add(new EventsResource(context));
    all.add(
        new SessionResource(
            exchange -> Scope.of(exchange).namespaces(), context.claims().isPresent()));
    context.backups().ifPresent(backups -> all.addAll(backupResources(context, backups)));
    return all;
  }

  static List<Resource> backupResources(ApiServices context, BackupContext backups) {
    return List.of(
        new BackupsResource(context, backups.backups()),
        new TargetsResource(backups.targets()),
        new HistoryResource(context, backups.schedules()),
        new SchedulesResource(backups.schedules()),
        new RestoresResource(context, new Restores(backups)),
        new MirrorsResource(new Restores(backups)),
        new RestorePlansResource(context, backups),
        new FilesResource(backups.backups()),
        new ImagesResource(context, new Images(backups)));
  }

  private static Router.Admission admission(ApiServices api) {
    return (exchange, caller, route) -> Scope.admit(api, exchange, caller, route);
  }

  private static List<Resource> coreResources(ApiServices context) {
    return List.of(
        new VolumesResource(context), new SnapshotsResource(context), new NodesResource(context));
  }

  /** New connections get the current certificate. */
  public void reloadCertificate() {
    remote.ifPresent(HttpsListener::reloadCertificate);
  }

  /** That of the HTTPS port, if there is one. */
  public Optional<X509Certificate> certificate() {
    return remote.map(HttpsListener::certificate);
  }

  /** The HTTPS port; 0 if there is none. */
  public int port() {
    return remote.map(HttpsListener::port).orElse(0);
  }

  @Override
  public void close() {
    remote.ifPresent(HttpsListener::close);
    local.close();
  }
}
