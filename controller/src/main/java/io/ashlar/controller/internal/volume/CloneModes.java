package io.ashlar.controller.internal.volume;

import io.ashlar.controller.reconcile.Cluster;
import io.ashlar.controller.state.RefusedException;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.state.VolumeSpec;
import io.ashlar.controller.state.internal.SourceLink;
import io.ashlar.controller.store.Records.Versioned;
import io.ashlar.model.internal.Feature;

/** Decides whether a new clone is linked. One that cannot be becomes a full clone. */
final class CloneModes {
  private CloneModes() {}

  /** Earlier releases do not know the setting. */
  static void requireLevel(Cluster cluster, VolumeSpec spec) {
    if (SourceLink.isWantedBy(spec)) {
      requireLevel(cluster);
    }
  }

  static void requireLevel(Cluster cluster) {
    if (!cluster.volumes().allows(Feature.LINKED_CLONES)) {
      throw new RefusedException(
          RefusedException.Kind.WRONG_STATE,
          "linked clones need feature level %d: finish the upgrade ('ashlar cluster get' shows what"
              + " it waits for)",
          Feature.LINKED_CLONES.level());
    }
  }

  static boolean mayLink(Cluster cluster, VolumeSpec spec, VolumeRecord source) {
    return SourceLink.isWantedBy(spec)
        && spec.diskClass().equals(source.spec().diskClass())
        && !source.changesClass()
        && SourceLink.sources(source, id -> cluster.volume(id).map(Versioned::value)).size()
            < SourceLink.DEPTH_MAX;
  }
}
