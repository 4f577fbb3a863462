package io.ashlar.node.health;

import com.google.common.base.Ascii;
import io.ashlar.control.v1.NetworkReport;
import io.ashlar.csi.v1.NodeGetStorageHealthResponse;
import io.ashlar.csi.v1.StorageHealthErrorType;
import io.ashlar.progress.DependencyProblem;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The response to NodeGetStorageHealth, from what the node has already observed. Pure.
 *
 * @param lostDisks how many have failed or are missing
 */
record StorageHealth(
    int workingDisks, int lostDisks, List<DependencyProblem> diskProblems, NetworkReport network) {
  /** Kubernetes allows 1,024 bytes. */
  private static final int MESSAGE_CHARS_MAX = 340;

  NodeGetStorageHealthResponse response() {
    // CSI allows each reason once.
    Map<String, String> degraded = new TreeMap<>();
    for (DependencyProblem problem : diskProblems) {
      String reason =
          switch (problem.condition()) {
            case SLOW -> "DiskSlow";
            case FAILING -> "DiskFailing";
            case STALLED -> "DiskStalled";
          };
      degraded.merge(reason, problem.name() + " " + problem.describe(), (a, b) -> a + "; " + b);
    }
    if (lostDisks > 0) {
      degraded.put(
          "DiskFailed",
          "failed or missing disks: %d of %d".formatted(lostDisks, lostDisks + workingDisks));
    }
    if (!network.getMissingNetwork().isEmpty()) {
      degraded.put("NoStorageAddress", "the node has no address in " + network.getMissingNetwork());
    }
    // While it reaches some peers, the others are at fault.
    boolean isolated = !network.getReachesPeer() && network.getUnreachablePeersCount() > 0;
    if (isolated) {
      degraded.put("PeersUnreachable", "the node reaches no other node's replication port");
    }
    NodeGetStorageHealthResponse.Builder response = NodeGetStorageHealthResponse.newBuilder();
    degraded.forEach((reason, message) ->
        response
            .addBackendHealthBuilder()
            .setStatus(StorageHealthErrorType.STORAGE_DEGRADED)
            .setReason(reason)
            .setMessage(Ascii.truncate(message, MESSAGE_CHARS_MAX, "...")));
    if (workingDisks == 0 && !network.getReachesPeer() && (isolated || lostDisks > 0)) {
      response
          .addBackendHealthBuilder()
          .setStatus(StorageHealthErrorType.STORAGE_UNREACHABLE)
          .setReason("NoStorage")
          .setMessage("the node has no working disk, and reaches no other node");
    }
    return response.build();
  }
}
