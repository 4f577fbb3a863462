package io.ashlar.cli.command.snapshot;

import io.ashlar.cli.client.Api;
import io.ashlar.cli.client.binding.Call;
import io.ashlar.cli.client.generated.Operations;
import io.ashlar.cli.client.generated.Snapshot;
import io.ashlar.cli.command.Deletion;
import io.ashlar.cli.command.Points;
import io.ashlar.cli.support.Failure;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** {@code ashlar snapshot delete}. */
@Command(
    name = "delete",
    mixinStandardHelpOptions = true,
    description = {
      "Deletes a snapshot. Its volume and clones are not affected.",
      "If it belongs to a Kubernetes VolumeSnapshot, delete that instead."
    })
final class SnapshotDelete extends Deletion<Snapshot> {
  @Parameters(
      index = "0..*",
      arity = "1..*",
      paramLabel = "SNAPSHOT",
      description = "Its name or id.")
  private List<String> snapshots;

  @Override
  protected List<Snapshot> find(Api api) throws Failure, InterruptedException {
    List<Snapshot> found = new ArrayList<>();
    for (String name : snapshots) {
      found.addAll(Points.oneGroup(Points.snapshots(api, name), Snapshot::group, name));
    }
    return found;
  }

  @Override
  protected Call<?> delete(Snapshot found) {
    return Operations.deleteSnapshot(found.id());
  }

  @Override
  protected String describe(Snapshot found) {
    return "snapshot %s of %s, taken %s"
        .formatted(
            found.name(),
            found
                .claim()
                .map(it -> "claim " + it.namespace() + "/" + it.name())
                .orElse("volume " + found.volumeName()),
            found.created());
  }
}
