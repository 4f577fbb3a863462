package io.ashlar.controller.directory;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;
import io.ashlar.control.v1.HeartbeatReply;
import io.ashlar.control.v1.NodeAddress;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;

/**
 * The replication address of every node, and the recent changes. Thread-safe.
 *
 * <p>The version is a hash of the content, not a counter. So it means the same list to every
 * controller, also after a restart or a restore of the metadata store, and nothing is stored.
 */
final class PeerList {
  /** A node that is further behind gets the complete list. */
  static final int HISTORY_MAX = 1024;

  private final Map<String, NodeAddress> peers = new TreeMap<>();

  /** Newest first. */
  private final Deque<Change> history = new ArrayDeque<>();

  /** The sum of the entries' hashes, so that a change updates it in constant time. */
  private long version;

  private record Change(long versionBefore, String node) {}

  synchronized void put(String node, String address) {
    NodeAddress peer =
        NodeAddress.newBuilder().setNodeId(node).setReplicationAddress(address).build();
    NodeAddress old = peers.put(node, peer);
    if (!peer.equals(old)) {
      changed(node, hash(peer) - (old == null ? 0 : hash(old)));
    }
  }

  synchronized void remove(String node) {
    NodeAddress old = peers.remove(node);
    if (old != null) {
      changed(node, -hash(old));
    }
  }

  private void changed(String node, long difference) {
    history.addFirst(new Change(version, node));
    if (history.size() > HISTORY_MAX) {
      history.removeLast();
    }
    version += difference;
  }

  private static long hash(NodeAddress peer) {
    String entry = peer.getNodeId() + " " + peer.getReplicationAddress();
    return Hashing.sha256().hashString(entry, UTF_8).asLong();
  }

  /**
   * Adds to a response what takes a node from its version to the current one.
   *
   * @param known empty if the node has no list, or is of a release that needs the complete one
   */
  synchronized void addTo(HeartbeatReply.Builder reply, OptionalLong known) {
    reply.setPeersVersion(version);
    Optional<Set<String>> changed =
        known.isPresent() ? changedSince(known.getAsLong()) : Optional.empty();
    if (changed.isEmpty()) {
      reply.addAllPeers(peers.values());
      return;
    }
    reply.setPeerChangesOnly(true);
    for (String node : changed.get().stream().sorted().toList()) {
      NodeAddress peer = peers.get(node);
      if (peer == null) {
        reply.addRemovedPeers(node);
      } else {
        reply.addPeers(peer);
      }
    }
  }

  /** Empty if the history does not reach that version. */
  private Optional<Set<String>> changedSince(long known) {
    if (known == version) {
      return Optional.of(Set.of());
    }
    Set<String> nodes = new HashSet<>();
    for (Change change : history) {
      nodes.add(change.node());
      if (change.versionBefore() == known) {
        return Optional.of(nodes);
      }
    }
    return Optional.empty();
  }
}
