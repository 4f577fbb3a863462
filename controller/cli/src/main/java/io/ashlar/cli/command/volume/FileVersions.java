package io.ashlar.cli.command.volume;

import io.ashlar.cli.client.generated.FileInfo;
import io.ashlar.cli.client.generated.RestorePoint;
import io.ashlar.cli.view.Tables;
import io.ashlar.model.ByteSizes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** What became of one path in a series of restore points, which are added oldest first. */
final class FileVersions {
  /** The id, kind, name and time are the restore point's. Without a file, the last two are null. */
  record Version(
      String id,
      String kind,
      String name,
      String time,
      String change,
      Long sizeBytes,
      String modifiedAt) {}

  private final List<Version> versions = new ArrayList<>();

  /** By volume: after a fork, one volume's points do not follow from another's. */
  private final Map<String, Optional<FileInfo>> latest = new HashMap<>();

  void add(RestorePoint point, Optional<FileInfo> file) {
    String same = latest.containsKey(point.volume()) ? "unchanged" : "present";
    append(
        point,
        FileComparison.change(latest.getOrDefault(point.volume(), file), file)
            .orElse(file.isEmpty() ? "absent" : same),
        file);
    latest.put(point.volume(), file);
  }

  void addUnreadable(RestorePoint point) {
    append(point, "unreadable", Optional.empty());
  }

  private void append(RestorePoint point, String change, Optional<FileInfo> file) {
    versions.add(
        new Version(
            point.id(),
            point.kind(),
            point.name(),
            point.time().orElseThrow(),
            change,
            file.map(FileInfo::sizeBytes).orElse(null),
            file.map(FileInfo::modifiedAt).orElse(null)));
  }

  boolean isAlwaysAbsent() {
    return versions.stream().allMatch(it -> it.change().equals("absent"));
  }

  List<Version> newestFirst() {
    return List.copyOf(versions.reversed());
  }

  String table() {
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("TIME", "KIND", "NAME", "FILE", "SIZE", "MODIFIED"));
    for (Version it : newestFirst()) {
      rows.add(
          List.of(
              it.time(),
              it.kind(),
              it.name(),
              it.change(),
              it.sizeBytes() == null ? "-" : ByteSizes.text(it.sizeBytes()),
              it.modifiedAt() == null ? "-" : it.modifiedAt()));
    }
    return Tables.aligned(rows);
  }
}
