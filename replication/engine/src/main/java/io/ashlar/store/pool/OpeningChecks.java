package io.ashlar.store.pool;

import io.ashlar.env.Roster.Known;
import io.ashlar.model.ReplicaMeta;
import io.ashlar.model.Spread;
import io.ashlar.model.VolumeId;
import io.ashlar.store.StoreOpenException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Rejects sets of disks that are unsafe to open as a pool. Stateless. */
final class OpeningChecks {
  private OpeningChecks() {}

  static void checkDiskIds(List<Long> present) throws StoreOpenException {
    if (present.size() > Spread.DISKS_MAX) {
      throw new StoreOpenException(
          "found %s disks, but a pool takes at most %s: pass fewer --disk flags or"
              + " narrow --device-filter",
          present.size(), Spread.DISKS_MAX);
    }
    if (new TreeSet<>(present).size() < present.size()) {
      throw new StoreOpenException(
          "two disks have the same id, so one is a clone of the other or a second path"
              + " to it: detach the clone, or name only one of them");
    }
  }

  static void requireAllDisks(Map<VolumeId, Map<PoolDisk, Part>> found, List<Long> present)
      throws StoreOpenException {
    for (Map<PoolDisk, Part> parts : found.values()) {
      ReplicaMeta meta = PoolReplica.newest(parts.values()).meta();
      List<Long> missing = new ArrayList<>(meta.spread().disks());
      missing.removeAll(present);
      if (!missing.isEmpty()) {
        throw new StoreOpenException(
            "disks %s are missing, and so is the disk roster in the state directory. They"
                + " may hold newer data of %s and other volumes. Reattach them, restore the"
                + " state directory, or replace all disks with blank ones",
            names(missing), meta.volume());
      }
    }
  }

  /**
   * Finding only blank disks suggests a missing mount, unless the previous disks had all failed.
   */
  static void refuseBlankReplacement(Known known) throws StoreOpenException {
    if (!known.disks().isEmpty() && !known.failed()) {
      throw new StoreOpenException(
          "this node's disks %s are missing, and only blank ones were found. Check that"
              + " they are attached and mounted. If they are lost for good, delete the file"
              + " \"disks\" in the state directory to start empty",
          names(known.disks()));
    }
  }

  /** Serving from stale disks would revert every volume that has no other replica. */
  static void refuseStaleReplacement(Known known) throws StoreOpenException {
    if (!known.disks().isEmpty()) {
      throw new StoreOpenException(
          "this node's current disks %s are missing, and only stale ones were found. Reattach"
              + " the current disks. If they are lost for good, create the file"
              + " \"accept-stale-disks\" in the state directory; volumes without another replica"
              + " then revert to older data",
          names(known.disks()));
    }
  }

  private static String names(List<Long> ids) {
    return ids.stream().map("%016x"::formatted).collect(Collectors.joining(", "));
  }

  static int highestEpoch(Map<VolumeId, Map<PoolDisk, Part>> found) {
    int highest = 0;
    for (Map<PoolDisk, Part> parts : found.values()) {
      for (Part part : parts.values()) {
        highest = Math.max(highest, (int) (part.meta().spread().sequence() >>> Integer.SIZE));
      }
    }
    return highest;
  }
}
