package io.ashlar.store.replica;

import static io.ashlar.model.Blocks.EXTENT_BLOCKS;

import io.ashlar.block.TailEntry;
import io.ashlar.model.Version;
import io.ashlar.store.ReplicaStore.TailCallback;
import io.ashlar.store.map.Hold;
import io.ashlar.store.map.MapCache.Need;
import io.ashlar.store.map.Steps;
import io.ashlar.store.map.VolumeMap;
import java.util.ArrayList;
import java.util.List;

/**
 * Lists the blocks and tombstones above a version for a coordinator takeover, loading index pages
 * on demand. Loop thread only.
 */
public final class TailScan extends Steps {
  private final ReplicaContent content;
  private final VolumeMap map;
  private final ReplicaIo io;
  private final long version;
  private final TailCallback done;
  private final List<TailEntry> tail = new ArrayList<>();
  private long at;

  public TailScan(ReplicaContent content, ReplicaIo io, long version, TailCallback done) {
    this.content = content;
    this.map = content.map();
    this.io = io;
    this.version = version;
    this.done = done;
  }

  @Override
  protected boolean step() {
    while (true) {
      at = map.nextExtentAbove(version, at);
      if (at < 0) {
        io.completeLater(result -> done.done(result, tail));
        return false;
      }
      long tombstones = map.wholeTombstones(at);
      if (tombstones == 0) {
        break;
      }
      if (map.midVersion(at) > map.letGo()) {
        ReplicaContent.add(
            tail,
            new TailEntry(
                at * EXTENT_BLOCKS, tombstones * EXTENT_BLOCKS, map.midVersion(at), true));
      }
      at += tombstones;
    }
    io.cache()
        .hold(
            map,
            at * EXTENT_BLOCKS,
            (at + 1) * EXTENT_BLOCKS,
            Need.READ,
            Version.NONE,
            this::scanExtent);
    return true;
  }

  private void scanExtent(Hold hold) {
    if (hold == null) {
      io.completeLater(result -> done.done(result, List.of()));
      return;
    }
    if (map.extentVersion(at) > version) {
      content.addAbove(at, version, tail);
    }
    hold.release();
    at++;
    stepped();
  }
}
