package io.ashlar.controller.reconcile;

import io.ashlar.control.v1.CatalogEntry;
import io.ashlar.controller.nodes.AgentException;
import io.ashlar.controller.state.RecordCodec;
import io.ashlar.controller.state.VolumeRecord;
import io.ashlar.controller.state.internal.RecoveredSnapshots;
import io.ashlar.model.Member;
import io.ashlar.model.NodeId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the names of snapshots that a restored metadata store lacks in the nodes' recovery
 * catalogs, which are not overwritten until the record is verified. Reads each catalog at most
 * once; for one pass of one thread.
 */
final class SavedSnapshots {
  private static final Logger log = LoggerFactory.getLogger(SavedSnapshots.class);
  private static final RecordCodec<VolumeRecord> CODEC = new RecordCodec<>(VolumeRecord.class);

  /** Reads a node's recovery catalog. */
  interface Catalogs {
    List<CatalogEntry> of(NodeId node) throws AgentException;
  }

  private final Catalogs catalogs;

  /** The saved records of each node, by volume id. */
  private final Map<NodeId, Map<String, String>> records = new HashMap<>();

  SavedSnapshots(Catalogs catalogs) {
    this.catalogs = catalogs;
  }

  VolumeRecord named(VolumeRecord recovered) {
    VolumeRecord volume = recovered;
    for (Member member : recovered.membership().members()) {
      if (RecoveredSnapshots.of(volume).isEmpty()) {
        break;
      }
      String saved =
          records.computeIfAbsent(member.node(), this::read).getOrDefault(volume.id().value(), "");
      try {
        volume = saved.isEmpty() ? volume : RecoveredSnapshots.named(volume, CODEC.read(saved));
      } catch (RuntimeException unreadable) {
        log.warn("unreadable catalog entry volume={} node={}", volume.id(), member.node());
      }
    }
    return volume;
  }

  private Map<String, String> read(NodeId node) {
    Map<String, String> saved = new HashMap<>();
    try {
      catalogs.of(node).forEach(it -> saved.put(it.getVolumeId(), it.getRecordWithSnapshots()));
    } catch (AgentException failed) {
      log.info("recovery catalog not read error={}", failed.getMessage());
    }
    return saved;
  }
}
