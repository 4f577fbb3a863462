package io.ashlar.controller.volume;

import io.ashlar.controller.cluster.Cluster;
import io.ashlar.controller.directory.health.Observations;
import io.ashlar.controller.metadata.Records.Versioned;
import io.ashlar.controller.state.ContentSource;
import io.ashlar.controller.state.SnapshotChanges;
import io.ashlar.controller.state.VolumeRecord;

/**
 * Decides whether a clone may still defer copying its source. It may only while that costs nothing:
 * both volumes are healthy and stay where they are, and nothing waits for the copy.
 */
final class HydrationPolicy {
  private HydrationPolicy() {}

  static boolean mayDefer(Cluster cluster, VolumeRecord clone) {
    ContentSource content = clone.source().orElseThrow();
    // An only replica would be unreadable while the source's replica beside it is rebuilt.
    return clone.membership().members().size() > 1
        && clone.snapshots().all().isEmpty()
        && isSteady(cluster, clone)
        && cluster
            .volume(content.volume())
            .map(Versioned::value)
            .filter(VolumeRecord::visible)
            .filter(source ->
                SnapshotChanges.staying(source, content.forCopies().snapshot()).isPresent())
            .filter(source -> isSteady(cluster, source))
            .isPresent();
  }

  private static boolean isSteady(Cluster cluster, VolumeRecord volume) {
    Observations observations = cluster.nodes().observations();
    return volume.copiesMissing() == 0
        && !volume.changesClass()
        && volume.operations().adding().isEmpty()
        && volume.membership().members().stream()
            .allMatch(member ->
                member.inSync()
                    && !member.leaving()
                    && cluster.nodes().isReachable(member.node())
                    && observations.presence(member).mayServe()
                    && observations.corruption(member, volume.id()).count() == 0);
  }
}
