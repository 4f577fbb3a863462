package io.ashlar.cli.command.backup;

import io.ashlar.cli.client.generated.RestorePlanRequest;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code ashlar backup restore-namespace}. */
@Command(
    name = "restore-namespace",
    mixinStandardHelpOptions = true,
    description = {
      "Restores a namespace's missing claims, like 'ashlar restore' without --at and --into.",
      "Example: ashlar backup restore-namespace shop"
    })
final class RestoreNamespace extends PlannedRestore {
  @Parameters(paramLabel = "NAMESPACE", description = "It must exist.")
  private String namespace;

  @Override
  RestorePlanRequest.Builder wanted() {
    return RestorePlanRequest.builder().namespace(namespace);
  }
}
