package io.ashlar.cli.view;

import io.ashlar.cli.client.generated.RecoveryPlan;
import io.ashlar.cli.client.generated.RecoveryVolume;
import io.ashlar.model.ByteSizes;
import java.util.List;
import java.util.stream.Stream;

/** A recovery plan as text. */
public final class RecoveryView implements View<RecoveryVolume> {
  @Override
  public List<String> columns() {
    return List.of("VOLUME", "ID", "SIZE", "SNAPSHOTS", "REPLICAS ON", "STATE");
  }

  @Override
  public List<String> row(RecoveryVolume volume) {
    return List.of(
        label(volume),
        volume.id(),
        ByteSizes.text(volume.sizeBytes()),
        Long.toString(volume.snapshots()),
        join(volume.nodes()),
        volume.state().text());
  }

  public String plan(RecoveryPlan plan) {
    StringBuilder text = new StringBuilder("Searched the disks of: " + join(plan.nodes()) + "\n");
    if (!plan.absentNodes().isEmpty()) {
      text.append("Not responding: ").append(join(plan.absentNodes())).append('\n');
    }
    if (plan.volumes().isEmpty()) {
      return text + "No replica there lacks a record.\n";
    }
    text.append('\n').append(table(plan.volumes())).append('\n');
    for (RecoveryVolume volume : plan.volumes()) {
      if (!volume.detail().isEmpty()) {
        text.append(Terminal.printable(label(volume) + ": " + volume.detail())).append('\n');
      }
    }
    return text.toString();
  }

  private static String label(RecoveryVolume volume) {
    return Stream.of(volume.claim(), volume.name())
        .filter(it -> !it.isEmpty())
        .findFirst()
        .orElse(volume.id());
  }

  private static String join(List<String> nodes) {
    return nodes.isEmpty() ? "no node" : String.join(",", nodes);
  }
}
