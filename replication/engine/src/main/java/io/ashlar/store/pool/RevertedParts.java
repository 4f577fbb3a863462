package io.ashlar.store.pool;

import io.ashlar.env.Roster;
import io.ashlar.model.ReplicaMeta;
import java.util.Map;

/**
 * Recognizes a disk that has gone back in time beside the pool's others, whose higher versions hide
 * that from the protocol (I40). A replica that was in use is unclean after a reboot anyway. Pure.
 *
 * @param stayed the disks that were continuously in the roster
 */
record RevertedParts(Map<PoolDisk, Part> parts, Roster.Known stayed) {
  /** Returns the recovered metadata, which is incomplete or unclean if a disk may lack writes. */
  ReplicaMeta judge(ReplicaMeta recovered) {
    ReplicaMeta newest = PoolReplica.newest(parts.values()).meta();
    ReplicaMeta judged = recovered;
    for (Map.Entry<PoolDisk, Part> part : parts.entrySet()) {
      long disk = part.getKey().id();
      ReplicaMeta its = part.getValue().meta();
      long missedChanges = newest.spread().sequence() - its.spread().sequence();
      if (newest.spread().countOn(disk) == 0 || missedChanges == 0) {
        continue;
      }
      // Up to 0.5.0 a close was a single change, which a power loss could tear.
      if (newest.closed() && missedChanges > 1 && its.durableVersion() < newest.durableVersion()) {
        // Every working disk had that version before any had the close.
        judged = stayed.trusts(disk) ? StaleParts.marked(judged) : judged.withUnclean(true);
      } else if (newest.isParked() && part.getValue().lacksTailMarks()) {
        judged = judged.withUnclean(true); // as after a power loss during the shutdown
      }
    }
    return judged;
  }
}
