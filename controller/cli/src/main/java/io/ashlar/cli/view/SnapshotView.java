package io.ashlar.cli.view;

import io.ashlar.cli.client.generated.Snapshot;
import io.ashlar.model.ByteSizes;
import java.util.List;

/** Snapshots as text. */
public final class SnapshotView implements View<Snapshot> {
  @Override
  public List<String> columns() {
    return List.of("NAME", "ID", "VOLUME", "SIZE", "CREATED", "CLAIM", "RECLAIMABLE");
  }

  @Override
  public List<String> row(Snapshot snapshot) {
    return List.of(
        snapshot.name(),
        snapshot.id(),
        volume(snapshot),
        ByteSizes.text(snapshot.sizeBytes()),
        snapshot.created(),
        Claims.nameOr(snapshot.claim(), "-"),
        Sizes.ifKnown(snapshot.reclaimableBytes()));
  }

  private static String volume(Snapshot snapshot) {
    return snapshot.volumeName() + (snapshot.volumeDeleted() ? " (deleted)" : "");
  }

  @Override
  public String details(Snapshot snapshot) {
    return new Details()
        .add("Name", snapshot.name())
        .add("Id", snapshot.id())
        .add("Volume", volume(snapshot))
        .add("Size", ByteSizes.text(snapshot.sizeBytes()))
        .add(
            "Reclaimable",
            snapshot.reclaimableBytes().isPresent()
                ? Sizes.ifKnown(snapshot.reclaimableBytes()) + " per replica"
                : "not measured yet")
        .add("Created", snapshot.created())
        .text();
  }
}
