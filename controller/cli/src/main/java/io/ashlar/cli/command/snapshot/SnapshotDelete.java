package io.ashlar.cli.command.snapshot;

import io.ashlar.cli.client.binding.Call;
import io.ashlar.cli.client.generated.Operations;
import io.ashlar.cli.client.generated.Snapshot;
import io.ashlar.cli.command.Deletion;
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
  protected List<Call<Snapshot>> find() {
    return snapshots.stream().map(Operations::getSnapshot).toList();
  }

  @Override
  protected Call<?> delete(Snapshot found) {
    return Operations.deleteSnapshot(found.id());
  }

  @Override
  protected String describe(Snapshot found) {
    return "snapshot %s of volume %s, taken %s"
        .formatted(found.name(), found.volumeName(), found.created());
  }
}
