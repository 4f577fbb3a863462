package io.ashlar.protocol;

import io.ashlar.env.Link;
import io.ashlar.model.CloneSource;
import io.ashlar.model.Snapshot;
import io.ashlar.model.VolumeId;
import io.ashlar.protocol.machine.ReplicaMachine;
import io.ashlar.wire.Message;
import io.ashlar.wire.Message.Source;
import java.util.List;
import java.util.Map;

/**
 * The side effects of a {@link ReplicaMachine}. Implementations never call back synchronously. Loop
 * thread only.
 */
public interface ReplicaEffects {
  /** Opens a link to the node of a resync source. */
  void connect(Source source, Link.Handler<Message> handler);

  /** Logs one line. */
  void log(VolumeId volume, String event);

  /** The snapshots that the volume's replica has to keep when its coordinator wants only these. */
  default List<Snapshot> snapshotsToKeep(VolumeId volume, List<Snapshot> wanted) {
    return wanted;
  }

  /** Whether the pool has this snapshot, or is about to have it again. */
  default boolean hasSource(CloneSource source) {
    return false;
  }

  /** Whether a linked clone reads another snapshot of the volume than these. */
  default boolean sharesOtherSnapshots(VolumeId volume, List<Snapshot> wanted) {
    return false;
  }

  /** The volume's snapshots that linked clones in the pool read, and whether each is complete. */
  default Map<Snapshot, Boolean> sharedSnapshots(VolumeId volume) {
    return Map.of();
  }

  /** The monotonic clock, for durations that end in a callback. */
  default long nanos() {
    return 0;
  }
}
