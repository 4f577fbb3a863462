package io.ashlar.controller.cluster.clone;

import io.ashlar.controller.cluster.Cluster;
import io.ashlar.controller.metadata.Records.Versioned;
import io.ashlar.controller.placement.space.Ledger;
import io.ashlar.controller.state.SourceLink;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.state.VolumeSpec;
import java.util.function.Supplier;

/** Decides whether a new clone is linked. One that cannot be becomes a full clone. */
public final class CloneModes {
  private CloneModes() {}

  public static boolean mayLink(Cluster cluster, VolumeSpec spec, VolumeRecord source) {
    return SourceLink.isWantedBy(spec)
        && spec.diskClass().equals(source.spec().diskClass())
        && !source.changesClass()
        && SourceLink.sources(source, id -> cluster.volume(id).map(Versioned::value)).size()
            < SourceLink.DEPTH_MAX;
  }

  /** Checks a change of an existing volume's parameters. */
  public static void requireChange(Cluster cluster, VolumeRecord volume, VolumeSpec next) {
    Supplier<Ledger> ledger = () -> cluster.space().view().ledger();
    Family.of(cluster, volume).requireSharing(next, ledger);
    if (SourceLink.isKept(volume) && next.copies() > volume.spec().copies()) {
      // Not from the cache, because the source may have been changed a moment ago.
      cluster
          .volume(volume.source().orElseThrow().volume())
          .ifPresent(it -> Family.requireSites(it.value(), volume, next, ledger));
    }
  }
}
