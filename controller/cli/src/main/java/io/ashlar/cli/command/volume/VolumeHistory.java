package io.ashlar.cli.command.volume;

import static io.ashlar.model.Invariants.require;

import io.ashlar.cli.client.Api;
import io.ashlar.cli.client.binding.Document;
import io.ashlar.cli.client.generated.History;
import io.ashlar.cli.client.generated.Operations;
import io.ashlar.cli.client.generated.RestorePoint;
import io.ashlar.cli.command.FileAccess;
import io.ashlar.cli.command.PodPaths;
import io.ashlar.cli.command.RemoteFiles;
import io.ashlar.cli.command.Verb;
import io.ashlar.cli.support.ExitCodes;
import io.ashlar.cli.support.Failure;
import io.ashlar.cli.view.HistoryView;
import io.ashlar.cli.view.ProgressLine;
import io.ashlar.text.RawPaths;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ashlar volume history}. */
@Command(
    name = "history",
    mixinStandardHelpOptions = true,
    description = {
      "Lists the restore points of a claim, and what holds each until when.",
      "It covers the claim's earlier volumes, the trash and all backup targets, also if the claim"
          + " is deleted.",
      "Example: ashlar volume history shop/data --at '2h ago'",
      "Example: ashlar volume history shop/data --path /uploads/report.pdf"
    })
final class VolumeHistory extends Verb {
  @Parameters(paramLabel = "VOLUME", description = "Its NAMESPACE/CLAIM, name or id.")
  private String volume;

  @Option(
      names = "--at",
      paramLabel = "WHEN",
      description =
          "Only the point with the data of this age or time. With --path, also older ones.")
  private String at = "";

  @Option(
      names = "--path",
      paramLabel = "PATH",
      description = "Show when this file changed or vanished. " + PodPaths.HELP)
  private String path;

  @Option(
      names = "--limit",
      paramLabel = "COUNT",
      defaultValue = "20",
      description = "With --path: how many restore points to open. Default: ${DEFAULT-VALUE}.")
  private int limit;

  @Mixin private FileAccess access;

  @Override
  protected void run(Api api) throws Failure, InterruptedException {
    if (path != null) {
      require(limit > 0, "--limit must be at least 1");
      printVersions(api, pointsToOpen(api));
      return;
    }
    require(
        !isGiven("--limit") && !isGiven("--key-secret"), "--limit and --key-secret need --path");
    History history = api.call(Operations.getHistory(volume).at(at));
    print(history, HistoryView.text(history));
  }

  private List<RestorePoint> pointsToOpen(Api api) throws Failure, InterruptedException {
    FilePoints known = FilePoints.of(api, volume);
    List<RestorePoint> points = known.all();
    if (!at.isEmpty()) {
      // A point that was taken after the listing is newer than all of it.
      int first = points.stream().map(RestorePoint::id).toList().indexOf(known.select(at).id());
      points = points.subList(Math.max(0, first), points.size());
    }
    if (points.size() > limit) {
      notes()
          .printf(
              "Opening %d of %d restore points. For older ones, raise --limit or use --at %s.%n",
              limit, points.size(), points.get(limit - 1).id());
    }
    return points.stream().limit(limit).toList();
  }

  private FileVersions versionsOf(
      Api api, List<RestorePoint> points, String file, List<Failure> failures)
      throws Failure, InterruptedException {
    FileVersions versions = new FileVersions();
    try (ProgressLine progress = new ProgressLine(notes())) {
      int done = 0;
      for (RestorePoint point : points.reversed()) {
        try {
          versions.add(point, access.open(api, point, timeout()).find(RawPaths.encode(file)));
        } catch (Failure failed) {
          if (failed.exitCode() == ExitCodes.NO_CONTROLLER) {
            throw failed;
          }
          versions.addUnreadable(point);
          failures.add(failed);
        }
        progress.count("restore points", ++done, points.size());
      }
    }
    return versions;
  }

  private void printVersions(Api api, List<RestorePoint> points)
      throws Failure, InterruptedException {
    List<Failure> failures = new ArrayList<>();
    FileVersions versions = versionsOf(api, points, path, failures);
    if (failures.isEmpty() && versions.isAlwaysAbsent()) {
      List<RemoteFiles> ends =
          Stream.of(points.getFirst(), points.getLast())
              .distinct()
              .map(it -> access.open(api, it, timeout()))
              .toList();
      PodPaths paths = new PodPaths(api, volume, ends, notes());
      Optional<String> translated = paths.translate(path);
      if (translated.isPresent()) {
        versions = versionsOf(api, points, translated.get(), failures);
      } else {
        notes().println("None of these restore points has it. " + paths.hint(path));
      }
    }
    print(Document.listOfRecords(versions.newestFirst()), versions.table());
    if (!failures.isEmpty()) {
      throw new Failure(
          ExitCodes.FAILED,
          "%d of %d restore points could not be read: %s"
              .formatted(failures.size(), points.size(), failures.getLast().getMessage()),
          failures.getLast().remedy());
    }
  }
}
