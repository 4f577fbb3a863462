package io.ashlar.cli.internal.view;

import io.ashlar.cli.internal.client.generated.Disk;
import java.util.List;

/** Disks as text. */
public final class DiskView implements View<Disk> {
  @Override
  public List<String> columns() {
    return List.of("NODE", "ID", "STATE", "SIZE", "FREE", "SHARDS", "PATH", "DETAIL");
  }

  @Override
  public List<String> row(Disk disk) {
    return List.of(
        disk.node(),
        Tables.orDash(disk.id()),
        disk.state().text(),
        Sizes.text(disk.totalBytes()),
        Sizes.text(disk.freeBytes()),
        Long.toString(disk.shards()),
        disk.path(),
        disk.detail());
  }
}
