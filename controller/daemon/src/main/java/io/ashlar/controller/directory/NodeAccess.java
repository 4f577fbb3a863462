package io.ashlar.controller.directory;

import io.ashlar.controller.metadata.Records;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.grpc.PeerCheck;
import io.ashlar.model.Member;
import io.ashlar.model.VolumeNodes;
import io.ashlar.tls.TlsNames;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Which volumes the calling node may reach. Without TLS no caller is known, and none is refused.
 */
final class NodeAccess {
  private NodeAccess() {}

  /** In the call's thread. */
  static boolean allows(Records<VolumeRecord> volumes, VolumeRecord record) {
    return PeerCheck.caller().filter(names(record)::contains).isPresent() || !isEnforced();
  }

  /** In the call's thread. */
  static boolean isEnforced() {
    return PeerCheck.caller().isPresent();
  }

  /** The certificate names of the volume's nodes, and of one that is getting a replica. */
  static Set<String> names(VolumeRecord record) {
    return Stream.concat(
            VolumeNodes.of(record.membership()).stream(),
            record.replicas().stream().map(Member::node))
        .map(it -> TlsNames.node(it.value()))
        .collect(Collectors.toCollection(TreeSet::new));
  }
}
