package io.ashlar.cli.command.volume;

import static io.ashlar.model.Invariants.require;

import io.ashlar.cli.client.Api;
import io.ashlar.cli.client.generated.History;
import io.ashlar.cli.client.generated.Operations;
import io.ashlar.cli.client.generated.RestorePoint;
import io.ashlar.cli.support.ExitCodes;
import io.ashlar.cli.support.Failure;
import io.ashlar.cli.view.Terminal;
import java.util.List;
import java.util.Set;

/** Selects the restore points of a claim whose files can be read. */
record FilePoints(Api api, String volume, History history) {
  static FilePoints of(Api api, String volume) throws Failure, InterruptedException {
    return new FilePoints(api, volume, api.call(Operations.getHistory(volume)));
  }

  static String describe(RestorePoint point) {
    return Terminal.printable(
        "%s %s of %s".formatted(point.kind(), point.name(), point.time().orElse("now")));
  }

  /** By volume, newest first. */
  List<RestorePoint> all() throws Failure {
    List<RestorePoint> points = history.points().stream().filter(FilePoints::hasFiles).toList();
    if (points.isEmpty()) {
      throw new Failure(
          ExitCodes.NOT_FOUND,
          volume + " has no snapshot or intact backup",
          "Take one with 'ashlar snapshot create'.");
    }
    return points;
  }

  /** By id or name. Anything else is an age or a time, which the controller resolves. */
  RestorePoint select(String reference) throws Failure, InterruptedException {
    require(!reference.isBlank(), "give an age, a time, or the name of a snapshot or backup");
    List<RestorePoint> named =
        history.points().stream()
            .filter(it -> it.id().equals(reference) || it.name().equals(reference))
            .toList();
    if (named.stream().map(it -> List.of(it.volume(), it.time())).distinct().count() > 1) {
      throw new Failure(
          ExitCodes.FAILED,
          "several restore points are named " + reference,
          "Give an id from 'ashlar volume history'.");
    }
    RestorePoint point =
        (named.isEmpty() ? api.call(Operations.getHistory(volume).at(reference)).points() : named)
            .getFirst();
    if (!hasFiles(point)) {
      throw new Failure(
          ExitCodes.FAILED,
          "cannot read the files of " + describe(point),
          "Name a snapshot or an intact backup from 'ashlar volume history'.");
    }
    return point;
  }

  private static boolean hasFiles(RestorePoint point) {
    return Set.of("snapshot", "backup").contains(point.kind())
        && Set.of("ready", "discarded").contains(point.state());
  }
}
