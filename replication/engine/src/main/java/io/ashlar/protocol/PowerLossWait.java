package io.ashlar.protocol;

import io.ashlar.model.NodeId;
import java.util.List;

/**
 * A takeover waits for in-sync replicas that may have kept their power, because all the others lost
 * theirs. Only the missing ones can still have the writes that were acknowledged but not flushed.
 *
 * @param missing the nodes of those replicas
 * @param endsAt when the takeover continues without them, on the coordinator's monotonic clock
 * @param inUse the device outlived the power loss, so continuing revokes the attachment
 */
public record PowerLossWait(List<NodeId> missing, long endsAt, boolean inUse) {}
