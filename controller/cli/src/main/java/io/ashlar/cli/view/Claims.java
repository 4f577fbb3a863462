package io.ashlar.cli.view;

import io.ashlar.cli.client.generated.Claim;
import java.util.Optional;

/** Names volumes by their Kubernetes claims. */
final class Claims {
  private Claims() {}

  /** NAMESPACE/NAME, or the fallback if there is no claim. */
  static String nameOr(Optional<Claim> claim, String fallback) {
    return claim.map(Claims::name).orElse(fallback);
  }

  static String name(Claim claim) {
    return claim.namespace() + "/" + claim.name();
  }
}
