package io.ashlar.cli.view;

import io.ashlar.cli.client.generated.Copy;
import io.ashlar.cli.client.generated.FileSystemUse;
import io.ashlar.cli.client.generated.Volume;
import io.ashlar.cli.client.generated.VolumeShare;
import io.ashlar.model.ByteSizes;
import java.util.List;
import java.util.Map;

/** Volumes as text. */
public final class VolumeView implements View<Volume> {
  @Override
  public List<String> columns() {
    return List.of(
        "NAME", "ID", "SIZE", "STATE", "IN SYNC", "NODE", "CLAIM", "USED", "STORED", "LAST BACKUP");
  }

  @Override
  public List<String> row(Volume volume) {
    return List.of(
        volume.name(),
        volume.id(),
        ByteSizes.text(volume.sizeBytes()),
        volume.state().text(),
        ReplicaCounts.of(volume).ratio(),
        Tables.orDash(
            String.join(",", volume.attachedNodes().orElse(volume.node().stream().toList()))),
        Claims.nameOr(volume.claim(), "-"),
        Sizes.ifKnown(volume.usedBytes()),
        Sizes.ifKnown(volume.storedBytes())
            + volume
                .link()
                .map(it -> " + " + ByteSizes.text(it.sharedBytes()) + " shared")
                .orElse(""),
        lastBackup(volume));
  }

  /** NAMESPACE/CLAIM if the volume has a claim, else its name. */
  public static String displayName(Volume volume) {
    return Claims.nameOr(volume.claim(), volume.name());
  }

  static String lastBackup(Volume volume) {
    return volume.lastBackupAt().map(DrillView::ago).orElse("-");
  }

  static String pods(Volume volume) {
    return Tables.orDash(String.join(",", volume.pods().orElse(List.of())));
  }

  @Override
  public String details(Volume volume) {
    Details lines =
        new Details()
            .add("Name", volume.name())
            .add("Id", volume.id())
            .add("Size", ByteSizes.text(volume.sizeBytes()));
    addUsage(volume, lines);
    lines.add("State", volume.state() + " (" + volume.message() + ")");
    volume.faults().forEach(fault -> lines.add("Fault", fault.kind() + ": " + fault.detail()));
    lines.add(
        "Attached to",
        volume
            .attachedNodes()
            .filter(nodes -> nodes.size() > 1)
            .map(nodes ->
                "%s (%s coordinates)"
                    .formatted(String.join(", ", nodes), volume.node().orElse("-")))
            .or(volume::node)
            .orElse("no node"));
    volume.share().ifPresent(share -> addShare(share, lines));
    volume.rollbackTo().ifPresent(snapshot -> lines.add("Goes back to", snapshot));
    volume
        .rollbackState()
        .ifPresent(state ->
            lines.add(
                "Rollback", state + volume.rollbackWaitingFor().map(it -> ": " + it).orElse("")));
    volume.lastBackupAt().ifPresent(_ -> lines.add("Last backup", lastBackup(volume)));
    addSettings(volume, lines);
    String label = "Copies";
    for (Copy replica : volume.copies()) {
      lines.add(label, replica.node() + " " + state(replica));
      label = "";
    }
    label = "Verified";
    for (String line : volume.comparison().map(ComparisonView::lines).orElse(List.of())) {
      lines.add(label, line);
      label = "";
    }
    return lines.text();
  }

  private static void addUsage(Volume volume, Details lines) {
    volume.claim().ifPresent(claim -> lines.add("Claim", Claims.name(claim)));
    if (volume.pods().isPresent()) {
      lines.add("Pods", pods(volume));
    }
    if (volume.usedBytes().isPresent()) {
      lines.add("Used", Sizes.ifKnown(volume.usedBytes()));
      lines.add("Stored", Sizes.ifKnown(volume.storedBytes()) + " per replica");
      lines.add("In snapshots", Sizes.ifKnown(volume.snapshotBytes()));
    }
    volume
        .link()
        .ifPresent(link -> {
          lines.add("Linked to", link.source() + (link.flattening() ? " (flattening)" : ""));
          lines.add(
              "Shared",
              "up to %s on %s"
                  .formatted(
                      ByteSizes.text(link.sharedBytes()), String.join(", ", link.sharedOn())));
        });
  }

  private static void addShare(VolumeShare share, Details lines) {
    lines.add("NFS server", share.serving() ? "running" : "not running");
    lines.add("NFS clients", Tables.orDash(String.join(",", share.clients())));
  }

  private static void addSettings(Volume volume, Details lines) {
    lines.add(
        "File system",
        volume.fileSystem() + volume.fileSystemUse().map(it -> ", " + describe(it)).orElse(""));
    lines.add(
        "Replicas",
        "%d in total (parameter replicas=%d excludes the first)"
            .formatted(ReplicaCounts.of(volume).desired(), volume.replicas()));
    lines.add("Failure mode", volume.failureMode());
    lines.add("Compression", volume.compression());
    volume.encrypted().ifPresent(encrypted -> lines.add("Encrypted", encrypted));
    volume
        .settings()
        .orElse(Map.of())
        .forEach((key, value) -> lines.add("Setting", key + "=" + value));
    volume.warnings().orElse(List.of()).forEach(warning -> lines.add("Warning", warning));
  }

  static String describe(FileSystemUse use) {
    return "%s of %s and %d of %d inodes used"
        .formatted(
            ByteSizes.text(use.usedBytes()),
            ByteSizes.text(use.usedBytes() + use.availableBytes()),
            use.usedInodes(),
            use.usedInodes() + use.freeInodes());
  }

  private static String state(Copy replica) {
    return replica.state()
        + replica.diskClass().map(DiskView::classNote).orElse("")
        + (ReplicaCounts.isReachable(replica) ? "" : ", unreachable")
        + replica.problem().map(problem -> ", " + problem).orElse("")
        + (replica.leaving().orElse(false) ? ", leaving" : "")
        + replica
            .resync()
            .map(it ->
                ResyncProgress.remainder(it.leftBytes(), it.bytesPerSecond(), it.secondsLeft()))
            .orElse("");
  }
}
