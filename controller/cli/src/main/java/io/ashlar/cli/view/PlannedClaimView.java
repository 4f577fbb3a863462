package io.ashlar.cli.view;

import io.ashlar.cli.client.generated.PlannedClaim;
import java.util.List;

/** The plan of a namespace's restore as text. */
public final class PlannedClaimView implements View<PlannedClaim> {
  @Override
  public List<String> columns() {
    return List.of("CLAIM", "ACTION", "TIME", "CLASS", "SOURCE", "MESSAGE");
  }

  @Override
  public List<String> row(PlannedClaim claim) {
    return List.of(
        claim.name(),
        claim.action(),
        claim.time().orElse("-"),
        claim.storageClass().orElse("-"),
        claim.source().orElse("-"),
        claim.message());
  }
}
