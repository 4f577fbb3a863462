package io.ashlar.controller.directory;

import com.google.common.collect.Sets;
import io.ashlar.control.v1.ListPeersRequest;
import io.ashlar.control.v1.PeerNames;
import io.ashlar.control.v1.VolumePeers;
import io.ashlar.controller.metadata.Records;
import io.ashlar.controller.metadata.Records.Versioned;
import io.ashlar.controller.state.VolumeKeys;
import io.ashlar.controller.state.VolumeRecord;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Tells a node which others may connect to its replicas. The cache suffices to add a peer. Only the
 * metadata store can take one away, because a lagging cache would cut a working connection.
 */
final class PeerLists {
  /** Per call, so that it meets its deadline. The node asks again. */
  private static final int STORE_READS_MAX = 8;

  private final Records<VolumeRecord> volumes;
  private final Predicate<VolumeRecord> verified;

  PeerLists(Records<VolumeRecord> volumes, Predicate<VolumeRecord> verified) {
    this.volumes = volumes;
    this.verified = verified;
  }

  /** In the call's thread. */
  VolumePeers respond(ListPeersRequest request) {
    VolumePeers.Builder response = VolumePeers.newBuilder();
    if (!NodeAccess.isEnforced()) {
      return response.build();
    }
    int storeReads = 0;
    for (String volume :
        Sets.union(
            request.getWaiting().getVolumesMap().keySet(),
            request.getKnown().getVolumesMap().keySet())) {
      Set<String> known = namesIn(request.getKnown(), volume);
      Set<String> waiting = namesIn(request.getWaiting(), volume);
      Optional<Set<String>> cached = peers(volume, volumes.cached()::get);
      Optional<Set<String>> peers = Optional.empty();
      if (cached.filter(it -> it.containsAll(waiting.isEmpty() ? known : waiting)).isPresent()) {
        peers = Optional.of(Sets.union(known, cached.get()));
      } else if ((cached.isPresent() || !waiting.isEmpty()) && storeReads++ < STORE_READS_MAX) {
        peers = peers(volume, volumes::get);
      }
      peers
          .filter(it -> !waiting.isEmpty() || !it.equals(known))
          .ifPresent(
              it -> response.putVolumes(volume, PeerNames.newBuilder().addAllNames(it).build()));
    }
    return response.build();
  }

  /** Empty if the record cannot tell. A caller that the record does not name has no peers. */
  private Optional<Set<String>> peers(
      String volume, Function<String, Optional<Versioned<VolumeRecord>>> source) {
    return VolumeKeys.ofId(volume)
        .flatMap(source)
        .map(Versioned::value)
        .filter(it -> it.id().value().equals(volume) && verified.test(it))
        .map(it -> NodeAccess.allows(volumes, it) ? NodeAccess.names(it) : Set.of());
  }

  private static Set<String> namesIn(VolumePeers all, String volume) {
    return Set.copyOf(
        all.getVolumesOrDefault(volume, PeerNames.getDefaultInstance()).getNamesList());
  }
}
