package io.ashlar.controller.kubernetes;

import io.ashlar.controller.platform.ClaimObjects;
import io.ashlar.controller.platform.access.CertificateAuthority;
import io.ashlar.controller.platform.orchestrator.BackupEnvironment;
import io.ashlar.controller.platform.orchestrator.DrainGuards;
import io.ashlar.controller.platform.orchestrator.Orchestrator;
import io.ashlar.model.VolumeId;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** Opens and closes the Kubernetes adapters of the {@link Orchestrator} ports. */
public final class KubernetesOrchestrator implements AutoCloseable {
  private final KubernetesMachines machines;
  private final Bindings bindings;
  private final KubernetesClaims claims;
  private final KubernetesWorkloads workloads;
  private final Optional<KubernetesDrainGuards> guards;
  private final KubernetesEvents events;
  private final Orchestrator ports;
  private final ClaimObjects claimObjects;
  private final BackupEnvironment backupEnvironment;

  /**
   * @param poolClaims the claims in the namespace that serve as the nodes' disks
   */
  public KubernetesOrchestrator(
      KubernetesClient client,
      String namespace,
      Optional<String> guardTemplate,
      Set<String> reservedSecrets,
      List<String> poolClaims) {
    machines =
        new KubernetesMachines(
            client,
            guardTemplate.isPresent(),
            Optional.of(poolClaims)
                .filter(names -> !names.isEmpty())
                .map(names -> new KubernetesPoolClaims(client, namespace, names, guardTemplate)));
    bindings = new Bindings(client);
    backupEnvironment =
        new KubernetesBackupEnvironment(client, namespace, bindings, reservedSecrets);
    claims = new KubernetesClaims(client, bindings);
    claimObjects = new KubernetesClaimObjects(client, namespace, bindings, claims);
    guards =
        guardTemplate.map(
            name -> new KubernetesDrainGuards(client, namespace, name, machines::taints));
    events = new KubernetesEvents(client, bindings);
    workloads = new KubernetesWorkloads(client, bindings);
    ports =
        new Orchestrator(machines, workloads, guards.map(DrainGuards.class::cast), events, claims);
  }

  public Orchestrator ports() {
    return ports;
  }

  /** Starts the webhooks: for new pods, and for the eviction of drain guards. */
  public PodPlacement startWebhooks(
      KubernetesClient client,
      String namespace,
      CertificateAuthority authority,
      PodPlacement.Options options,
      Function<VolumeId, List<String>> locations) {
    return new PodPlacement(client, namespace, authority, options, locations, guards);
  }

  public ClaimObjects claimObjects() {
    return claimObjects;
  }

  public BackupEnvironment backupEnvironment() {
    return backupEnvironment;
  }

  @Override
  public void close() {
    events.close();
    guards.ifPresent(KubernetesDrainGuards::close);
    workloads.close();
    claims.close();
    bindings.close();
    machines.close();
  }
}
