package io.ashlar.node.mount;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * mkfs command lines with pinned features, so that Linux 5.10 mounts the result whichever version
 * of the tools created it. A new volume reads as zeros, so nothing is discarded or zeroed. 4 KiB
 * units avoid read-modify-write on volumes with 512-byte sectors.
 */
final class MkfsCommands {
  /** "none" clears the defaults of mke2fs.conf. */
  private static final String EXT4_FEATURES =
      "none,has_journal,ext_attr,resize_inode,dir_index,filetype,extent,64bit,flex_bg,"
          + "sparse_super,large_file,huge_file,dir_nlink,extra_isize,metadata_csum,large_dir";

  private static final long EXT4_GROUP_BYTES = 128 << 20;
  private static final int FLEX_GROUPS_DEFAULT = 16;
  private static final int FLEX_GROUPS_MAX = 1024;

  private record XfsFeature(String flag, String name, int value) {}

  private static final List<XfsFeature> XFS_FEATURES =
      List.of(
          new XfsFeature("-m", "crc", 1),
          new XfsFeature("-m", "finobt", 1),
          new XfsFeature("-m", "reflink", 1),
          new XfsFeature("-m", "bigtime", 1),
          new XfsFeature("-m", "inobtcount", 1),
          new XfsFeature("-m", "rmapbt", 0),
          new XfsFeature("-m", "metadir", 0),
          new XfsFeature("-i", "sparse", 1),
          new XfsFeature("-i", "nrext64", 0),
          new XfsFeature("-i", "exchange", 0),
          new XfsFeature("-n", "ftype", 1),
          new XfsFeature("-n", "parent", 0),
          // Otherwise the log and the allocation groups follow the number of the node's CPUs.
          new XfsFeature("-d", "concurrency", 0),
          new XfsFeature("-l", "concurrency", 0));

  private MkfsCommands() {}

  /**
   * @param bytesPerInode 0 for the default of mke2fs.conf
   */
  static List<String> ext4(Path device, long sizeBytes, int bytesPerInode) {
    List<String> command =
        new ArrayList<>(
            List.of(
                "mkfs.ext4",
                "-Fq",
                "-m0",
                "-b4096",
                "-I256",
                "-O",
                EXT4_FEATURES,
                "-E",
                "nodiscard,lazy_itable_init=1,lazy_journal_init=1"));
    // mkfs writes to each flexible group, and every place with data costs a backup two objects.
    long flexGroups =
        Math.min(Long.highestOneBit(sizeBytes / EXT4_GROUP_BYTES / 128), FLEX_GROUPS_MAX);
    if (flexGroups > FLEX_GROUPS_DEFAULT) {
      command.add("-G" + flexGroups);
    }
    if (bytesPerInode > 0) {
      command.add("-i" + bytesPerInode);
    }
    command.add(device.toString());
    return command;
  }

  /**
   * @param usage the usage text of mkfs.xfs, which refuses even to disable a feature it lacks
   */
  static List<String> xfs(Path device, String usage) {
    List<String> command =
        new ArrayList<>(
            List.of("mkfs.xfs", "-f", "-q", "-K", "-b", "size=4096", "-s", "size=4096"));
    for (XfsFeature feature : XFS_FEATURES) {
      if (usage.contains(feature.name + "=")) {
        command.addAll(List.of(feature.flag, feature.name + "=" + feature.value));
      }
    }
    command.add(device.toString());
    return command;
  }
}
