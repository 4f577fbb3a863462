package io.ashlar.cli.migrate;

import io.ashlar.cli.claim.ClaimId;
import io.ashlar.cli.client.Kubernetes;
import io.ashlar.cli.client.binding.Urls;
import io.ashlar.cli.support.ExitCodes;
import io.ashlar.cli.support.Failure;
import java.util.List;

/** Finds the claims that a migration of a namespace moves. */
public final class SelectedClaims {
  private SelectedClaims() {}

  /**
   * A claim that is being switched is absent for a moment, and its temporary claims stand for it.
   */
  public static List<ClaimId> in(Kubernetes kubernetes, String namespace, String selector)
      throws Failure, InterruptedException {
    String path =
        Kubernetes.inNamespace(
            namespace, "/persistentvolumeclaims?labelSelector=" + Urls.encode(selector));
    List<ClaimId> ids =
        kubernetes
            .get(path)
            .path("items")
            .valueStream()
            .map(it -> it.path("metadata"))
            .map(it ->
                it.path("annotations")
                    .path(ClaimManifests.MIGRATION_OF)
                    .asText(it.path("name").asText()))
            .distinct()
            .sorted()
            .map(it -> new ClaimId(namespace, it))
            .toList();
    if (ids.isEmpty()) {
      throw new Failure(
          ExitCodes.NOT_FOUND,
          "no claim matches in namespace " + namespace,
          "Choose the namespace with -n.");
    }
    return ids;
  }
}
