package io.ashlar.cli.command.volume;

import io.ashlar.cli.client.Api;
import io.ashlar.cli.client.binding.Document;
import io.ashlar.cli.client.generated.RestorePoint;
import io.ashlar.cli.command.FileAccess;
import io.ashlar.cli.command.PodPaths;
import io.ashlar.cli.command.RemoteFiles;
import io.ashlar.cli.command.Verb;
import io.ashlar.cli.support.ExitCodes;
import io.ashlar.cli.support.Failure;
import io.ashlar.cli.view.ProgressLine;
import io.ashlar.cli.view.Tables;
import io.ashlar.model.ByteSizes;
import io.ashlar.text.RawPaths;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ashlar volume diff}. */
@Command(
    name = "diff",
    mixinStandardHelpOptions = true,
    description = {
      "Lists the files that were added, changed or deleted between two snapshots or backups.",
      "It compares sizes, modification times, owners, permissions and link targets, but no"
          + " content.",
      "Example: ashlar volume diff shop/data --from '2h ago' --to '1h ago'"
    })
final class VolumeDiff extends Verb {
  @Parameters(paramLabel = "VOLUME", description = "Its NAMESPACE/CLAIM, name or id.")
  private String volume;

  @Option(
      names = "--from",
      required = true,
      paramLabel = "WHEN",
      description = "An age, a time, or the name or id of a snapshot or backup.")
  private String from;

  @Option(
      names = "--to",
      paramLabel = "WHEN",
      description = "Like --from. Default: the newest snapshot or backup, not the live volume.")
  private String to = "0s";

  @Option(
      names = "--path",
      paramLabel = "PATH",
      description = "Only this directory or file. " + PodPaths.HELP)
  private String path = "/";

  @Mixin private FileAccess access;

  @Override
  protected void run(Api api) throws Failure, InterruptedException {
    FilePoints points = FilePoints.of(api, volume);
    RestorePoint older = points.select(from);
    RestorePoint newer = points.select(to);
    // An empty list would suggest that nothing was written between the two times.
    if (older.id().equals(newer.id())) {
      throw new Failure(
          ExitCodes.FAILED,
          "--from and --to both select " + FilePoints.describe(older),
          "Choose an earlier --from, or take a snapshot to compare with the present data.");
    }
    notes().printf("From %s to %s.%n", FilePoints.describe(older), FilePoints.describe(newer));
    List<FileComparison.Difference> differences;
    RemoteFiles before = access.open(api, older, timeout());
    RemoteFiles after = access.open(api, newer, timeout());
    try (ProgressLine progress = new ProgressLine(notes())) {
      differences =
          new PodPaths(api, volume, List.of(before, after), notes())
              .use(
                  path.startsWith("/") ? path : "/" + path,
                  it -> FileComparison.below(RawPaths.encode(it), before, after, progress));
    }
    print(
        Document.listOfRecords(differences),
        differences.isEmpty() ? "No files differ.\n" : table(differences));
  }

  private static String table(List<FileComparison.Difference> differences) {
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("CHANGE", "SIZE", "MODIFIED", "PATH"));
    for (FileComparison.Difference it : differences) {
      boolean slash = it.type().equals("directory") && !it.path().endsWith("/");
      rows.add(
          List.of(
              it.change(),
              it.type().equals("file") ? ByteSizes.text(it.sizeBytes()) : "-",
              it.modifiedAt(),
              RawPaths.decode(it.path()) + (slash ? "/" : "")));
    }
    return Tables.aligned(rows);
  }
}
