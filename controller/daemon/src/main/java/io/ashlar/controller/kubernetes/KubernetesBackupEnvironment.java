package io.ashlar.controller.kubernetes;

import static io.ashlar.model.Invariants.require;

import io.ashlar.controller.platform.orchestrator.BackupEnvironment;
import io.ashlar.controller.platform.orchestrator.ClaimClass;
import io.ashlar.controller.platform.orchestrator.HookPods;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.state.RefusedException.Kind;
import io.ashlar.model.VolumeId;
import io.fabric8.kubernetes.api.model.ListOptionsBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Secrets of the installation's namespace, and claims by label.
 *
 * @param reserved the controllers' own Secrets, which they may read but users may not name
 */
record KubernetesBackupEnvironment(
    KubernetesClient client, String ownNamespace, Bindings bindings, Set<String> reserved)
    implements BackupEnvironment {
  @Override
  public Map<String, String> secret(String name) {
    require(name.matches("[a-z0-9][-a-z0-9.]*"), "'%s' is not the name of a Secret", name);
    require(
        !reserved.contains(name),
        "Secret %s/%s must stay on the controllers: name a Secret of your own. The cluster key is"
            + " used when no key Secret is named",
        ownNamespace,
        name);
    try {
      return Optional.ofNullable(client.secrets().inNamespace(ownNamespace).withName(name).get())
          .map(NamedSecrets::entries)
          .orElseThrow(() ->
              new RefusedException(
                  Kind.WRONG_STATE, "Secret %s/%s does not exist", ownNamespace, name));
    } catch (KubernetesClientException failed) {
      throw failed.getCode() == 403
          ? new RefusedException(
              Kind.WRONG_STATE,
              "the controller may not read Secret %1$s/%2$s. Allow that with: kubectl -n %1$s"
                  + " create role ashlar-secret-%2$s --verb=get --resource=secrets"
                  + " --resource-name=%2$s && kubectl -n %1$s create rolebinding ashlar-secret-%2$s"
                  + " --role=ashlar-secret-%2$s --serviceaccount=%1$s:ashlar-controller",
              ownNamespace,
              name)
          : new RefusedException(
              Kind.UNREACHABLE,
              "cannot read Secret %s/%s: %s",
              ownNamespace,
              name,
              failed.getMessage());
    }
  }

  @Override
  public List<VolumeId> claimedVolumes(String namespace, String selector) {
    var claims =
        namespace.isEmpty()
            ? client.persistentVolumeClaims().inAnyNamespace()
            : client.persistentVolumeClaims().inNamespace(namespace);
    try {
      return (selector.isBlank() ? claims : claims.withLabelSelector(selector))
          .list().getItems().stream()
              .filter(it -> it.getSpec().getVolumeName() != null)
              .flatMap(it ->
                  bindings
                      .boundTo(it.getSpec().getVolumeName(), it.getMetadata().getUid())
                      .stream())
              .toList();
    } catch (KubernetesClientException failed) {
      throw new RefusedException(
          failed.getCode() == 400 ? Kind.INVALID : Kind.UNREACHABLE,
          "cannot list claims: %s",
          failed.getMessage());
    }
  }

  @Override
  public List<List<String>> claimsByPod(String namespace) {
    try {
      // From the API server's cache, since schedules may ask every minute.
      return client
          .pods()
          .inNamespace(namespace)
          .list(new ListOptionsBuilder().withResourceVersion("0").build())
          .getItems()
          .stream()
          .filter(pod -> !Pods.hasTerminated(pod))
          .map(pod ->
              pod.getSpec().getVolumes().stream()
                  .flatMap(it -> Pods.claimName(pod, it).stream())
                  .toList())
          .toList();
    } catch (KubernetesClientException failed) {
      throw new RefusedException(Kind.UNREACHABLE, "cannot list pods: %s", failed.getMessage());
    }
  }

  @Override
  public ClaimClass claimClass(ClaimClass.Request request) {
    try {
      return new ClassClaims(ownNamespace, request)
          .of(client.storage().v1().storageClasses().list().getItems());
    } catch (KubernetesClientException failed) {
      throw new RefusedException(
          Kind.UNREACHABLE, "cannot list storage classes: %s", failed.getMessage());
    }
  }

  @Override
  public Optional<HookPods> hookPods() {
    return Optional.of(new KubernetesHookPods(client));
  }
}
