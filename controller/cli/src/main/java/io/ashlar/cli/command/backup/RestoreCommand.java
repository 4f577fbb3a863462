package io.ashlar.cli.command.backup;

import io.ashlar.cli.client.generated.RestorePlanRequest;
import io.ashlar.cli.support.ExitCodes;
import io.ashlar.cli.support.Failure;
import java.time.ZoneId;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ashlar restore}. */
@Command(
    name = "restore",
    mixinStandardHelpOptions = true,
    description = {
      "Gets the claims of a namespace back, from snapshots, the trash or backups.",
      "Without --at, it restores what is missing or came back empty. It shows its plan, asks before"
          + " it replaces data, and prints how to undo that. Repeat it to resume.",
      "Example: ashlar restore shop",
      "Example: ashlar restore shop/data --at '2 hours ago'",
      "Example: ashlar restore shop --at 'tuesday 02:30' --into shop-copy"
    })
public final class RestoreCommand extends PlannedRestore {
  @Parameters(paramLabel = "NAMESPACE[/CLAIM]", description = "All claims of a namespace, or one.")
  private String what;

  @Option(
      names = "--at",
      paramLabel = "WHEN",
      description =
          "An age such as '2 hours ago', a local time such as 'tuesday 02:30' or '2026-03-01"
              + " 14:30', or the name of a snapshot or backup.")
  private String at;

  @Option(
      names = "--into",
      paramLabel = "NAMESPACE",
      description = "Create the claims in this existing namespace, and leave the originals alone.")
  private String into;

  @Override
  RestorePlanRequest.Builder wanted() throws Failure {
    if ((at != null && at.isBlank()) || (into != null && into.isBlank())) {
      // An unset shell variable must not turn a copy into a restore in place.
      throw new Failure(
          ExitCodes.INVALID_USAGE, "--at or --into is empty", "Give it a value, or leave it out.");
    }
    List<String> parts = List.of(what.split("/", 2));
    return RestorePlanRequest.builder()
        .namespace(parts.getFirst())
        .claims(parts.subList(1, parts.size()))
        .at(at)
        .timeZone(ZoneId.systemDefault().getId())
        .into(into);
  }
}
