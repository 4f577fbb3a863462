package io.ashlar.cli.view;

import io.ashlar.cli.client.generated.Volume;
import io.ashlar.model.ByteSizes;
import java.util.List;

/** Volumes by claim, without the generated names and ids that would overflow a screen. */
public final class CompactVolumeView implements View<Volume> {
  @Override
  public List<String> columns() {
    return List.of(
        "VOLUME", "SIZE", "USED", "STORED", "STATE", "IN SYNC", "NODE", "PODS", "LAST BACKUP");
  }

  @Override
  public List<String> row(Volume volume) {
    return List.of(
        VolumeView.displayName(volume),
        ByteSizes.text(volume.sizeBytes()),
        Sizes.ifKnown(volume.usedBytes()),
        Sizes.ifKnown(volume.storedBytes()),
        volume.state().text(),
        ReplicaCounts.of(volume).ratio(),
        volume.node().orElse("-"),
        VolumeView.pods(volume),
        VolumeView.lastBackup(volume));
  }
}
