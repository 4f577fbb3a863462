package io.ashlar.node.pool;

import io.ashlar.disk.DiscardMode;
import io.ashlar.store.StoreOptions;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Settings without disk classes and balancing, for files of a fixed size. */
public final class TestDiskSettings {
  private TestDiskSettings() {}

  public static DiskSettings of(List<Path> paths, Optional<Pattern> filter, long fileBytes) {
    return of(paths, filter, fileBytes, false);
  }

  static DiskSettings of(
      List<Path> paths, Optional<Pattern> filter, long fileBytes, boolean adoptNewDevices) {
    PoolFileSettings files = new PoolFileSettings(PoolFileSettings.Sizing.FIXED, fileBytes, true);
    return new DiskSettings(
        paths,
        filter,
        files,
        StoreOptions.DEFAULT,
        adoptNewDevices,
        0,
        List.of(),
        new DiskAccess(DiscardMode.DEVICES, Optional.empty()));
  }
}
