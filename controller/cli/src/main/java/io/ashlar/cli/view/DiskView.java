package io.ashlar.cli.view;

import io.ashlar.cli.client.generated.Disk;
import io.ashlar.model.ByteSizes;
import java.util.List;

/** Disks as text. */
public final class DiskView implements View<Disk> {
  static final String DEFAULT_CLASS = "default";

  /** Follows a state. Empty for the default class, which most clusters never leave. */
  static String classNote(String diskClass) {
    return diskClass.isEmpty() || diskClass.equals(DEFAULT_CLASS) ? "" : ", class " + diskClass;
  }

  @Override
  public List<String> columns() {
    return List.of("NODE", "ID", "STATE", "SIZE", "FREE", "SHARDS", "CLASS", "PATH", "DETAIL");
  }

  @Override
  public List<String> row(Disk disk) {
    return List.of(
        disk.node(),
        Tables.orDash(disk.id()),
        disk.state().text(),
        ByteSizes.text(disk.totalBytes()),
        ByteSizes.text(disk.freeBytes()),
        Long.toString(disk.shards()),
        Tables.orDash(disk.diskClass().orElse("")),
        disk.path(),
        disk.detail());
  }
}
