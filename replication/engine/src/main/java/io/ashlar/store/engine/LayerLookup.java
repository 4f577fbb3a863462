package io.ashlar.store.engine;

import static io.ashlar.model.Blocks.EXTENT_BLOCKS;

import io.ashlar.model.ExtentLayers;
import io.ashlar.model.Version;
import io.ashlar.store.Layers;
import io.ashlar.store.ReplicaStore.Result;
import io.ashlar.store.map.Hold;
import io.ashlar.store.map.MapCache;
import io.ashlar.store.map.Steps;
import io.ashlar.store.map.VolumeMap;
import io.ashlar.store.replica.BlockLookup;
import io.ashlar.store.replica.OpenReplica;
import io.ashlar.store.replica.ReplicaIo;
import io.ashlar.store.schedule.DiskScheduler;
import io.ashlar.store.schedule.IoClass;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.stream.LongStream;

/**
 * Reads an extent's {@link ExtentLayers}. All its leaves are cached at the moment of the lookup,
 * because blocks can move between maps during a load. Loop thread only.
 */
final class LayerLookup extends Steps {
  private final OpenReplica replica;
  private final ReplicaIo io;
  private final long extent;
  private final long first;
  private final long since;
  private final BiConsumer<Result, ExtentLayers> done;
  private final List<Hold> holds = new ArrayList<>();
  private Runnable loaded = () -> {};

  LayerLookup(
      OpenReplica replica,
      ReplicaIo io,
      long extent,
      long since,
      BiConsumer<Result, ExtentLayers> done) {
    this.replica = replica;
    this.io = io;
    this.extent = extent;
    this.first = extent * EXTENT_BLOCKS;
    this.since = since;
    this.done = done;
  }

  void start(DiskScheduler scheduler) {
    if (uncached(maps()).isPresent()) {
      scheduler.admitRead(
          IoClass.RESYNC,
          0,
          endTurn -> {
            loaded = endTurn;
            start();
          });
    } else {
      start();
    }
  }

  private List<VolumeMap> maps() {
    List<VolumeMap> maps = new ArrayList<>(List.of(replica.content().map()));
    maps.addAll(replica.content().snapshots().mapsSince(since, extent));
    return maps;
  }

  private Optional<VolumeMap> uncached(List<VolumeMap> maps) {
    return maps.stream().filter(map -> !map.isHere(first, first + EXTENT_BLOCKS)).findFirst();
  }

  @Override
  protected boolean step() {
    List<VolumeMap> maps = maps();
    Optional<VolumeMap> next = uncached(maps);
    if (replica.isDeleted()) {
      end(Result.GONE, null);
    } else if (next.isEmpty()) {
      end(Result.OK, lookUp(maps));
    } else {
      io.cache()
          .hold(
              next.get(),
              first,
              first + EXTENT_BLOCKS,
              MapCache.Need.READ,
              Version.NONE,
              hold -> {
                if (hold == null) {
                  end(Result.FAILED, null);
                } else {
                  holds.add(hold);
                  stepped();
                }
              });
      return true;
    }
    return false;
  }

  private ExtentLayers lookUp(List<VolumeMap> maps) {
    return new ExtentLayers(
        maps.getFirst().extentVersion(extent),
        maps.stream()
            .filter(map -> map.snapshot() == 0 || map.holdsData(extent) || holdsTombstones(map))
            .map(map -> Layers.of(map.snapshot(), BlockLookup.in(map, first, EXTENT_BLOCKS).run()))
            .toList());
  }

  private boolean holdsTombstones(VolumeMap map) {
    return replica.content().snapshots().keepsTombstones()
        && LongStream.range(first, first + EXTENT_BLOCKS)
            .anyMatch(block -> map.version(block) != Version.NONE);
  }

  private void end(Result result, ExtentLayers found) {
    holds.forEach(Hold::release);
    io.completeLater(status -> {
      loaded.run();
      done.accept(status == Result.OK ? result : status, found);
    });
  }
}
