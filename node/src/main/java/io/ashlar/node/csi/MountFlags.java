package io.ashlar.node.csi;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Selects among a StorageClass's mount options. One class serves shared and local claims, and
 * copies that have another file system than its own. Pure.
 */
final class MountFlags {
  /** From nfs(5). Neither ext4 nor XFS knows any of them. */
  private static final Set<String> NFS =
      Set.of(
          "ac",
          "noac",
          "actimeo",
          "acregmin",
          "acregmax",
          "acdirmin",
          "acdirmax",
          "cto",
          "nocto",
          "lookupcache",
          "rsize",
          "wsize",
          "nconnect",
          "max_connect",
          "vers",
          "nfsvers",
          "minorversion",
          "hard",
          "soft",
          "softerr",
          "intr",
          "nointr",
          "timeo",
          "retrans",
          "retry",
          "proto",
          "tcp",
          "port",
          "sec",
          "resvport",
          "noresvport",
          "lock",
          "nolock",
          "local_lock",
          "bg",
          "fg",
          "sharecache",
          "nosharecache",
          "rdirplus",
          "nordirplus",
          "fsc",
          "nofsc");

  /** Those that mean the same to ext4 and XFS. */
  private static final Set<String> COMMON =
      Set.of(
          "ro",
          "rw",
          "defaults",
          "sync",
          "async",
          "dirsync",
          "atime",
          "noatime",
          "diratime",
          "nodiratime",
          "relatime",
          "norelatime",
          "strictatime",
          "lazytime",
          "nolazytime",
          "exec",
          "noexec",
          "suid",
          "nosuid",
          "dev",
          "nodev",
          "nosymfollow",
          "discard",
          "nodiscard",
          "context",
          "fscontext",
          "defcontext",
          "rootcontext");

  private MountFlags() {}

  static List<String> withoutNfs(List<String> flags) {
    return select(flags, name -> !NFS.contains(name));
  }

  static List<String> forAnyFileSystem(List<String> flags) {
    return select(flags, COMMON::contains);
  }

  /** A flag can hold several options. The commas of a quoted SELinux context separate none. */
  private static List<String> select(List<String> flags, Predicate<String> byName) {
    List<String> selected = new ArrayList<>();
    for (String flag : flags) {
      String kept =
          options(flag).stream()
              .filter(option -> byName.test(option.split("=", 2)[0]))
              .collect(Collectors.joining(","));
      if (!kept.isEmpty()) {
        selected.add(kept);
      }
    }
    return selected;
  }

  private static List<String> options(String flag) {
    List<String> options = new ArrayList<>();
    boolean quoted = false;
    int start = 0;
    for (int at = 0; at < flag.length(); at++) {
      quoted ^= flag.charAt(at) == '"';
      if (flag.charAt(at) == ',' && !quoted) {
        options.add(flag.substring(start, at));
        start = at + 1;
      }
    }
    if (start < flag.length()) {
      options.add(flag.substring(start));
    }
    return options;
  }
}
