package io.ashlar.backup;

import io.ashlar.block.BlockRun;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * The packs that were read last, verified and decompressed, in a scratch file. Belongs to one
 * thread.
 */
final class PackCache implements AutoCloseable {
  /** About 256 MiB. One read can need a pack of every increment of its section. */
  private static final int SLOTS = 64;

  private final VolumeObjects objects;
  private final ScratchFile file;
  private final Arena arena = Arena.ofShared();
  private final PackPipeline.Buffers buffers = PackPipeline.Buffers.allocate(arena);
  private final LinkedHashMap<String, Cached> cached = new LinkedHashMap<>(SLOTS, 0.75f, true);
  private final BitSet usedSlots = new BitSet();
  private long downloads;

  /** Each run's first and end block within the section, and its offset within the slot. */
  private record Cached(long generation, int slot, int[] firsts, int[] ends, int[] offsets) {}

  PackCache(VolumeObjects objects, ScratchFile file) {
    this.objects = objects;
    this.file = file;
  }

  PackExtents extents(int section, String name) {
    Cached pack = get(section, name);
    BitSet blocks = new BitSet();
    for (int run = 0; run < pack.firsts.length; run++) {
      blocks.set(pack.firsts[run], pack.ends[run]);
    }
    return PackExtents.of(blocks);
  }

  /** Visits the pack's runs that have any of these blocks of the section. */
  void forEachRun(int section, String name, BitSet wanted, Consumer<BlockRun> visitor) {
    Cached pack = get(section, name);
    int next = wanted.nextSetBit(0);
    for (int run = 0; run < pack.firsts.length && next >= 0; run++) {
      if (next < pack.firsts[run]) {
        next = wanted.nextSetBit(pack.firsts[run]);
      }
      if (next >= 0 && next < pack.ends[run]) {
        ByteBuffer bytes =
            file.read(
                pack.generation,
                offset(pack.slot) + pack.offsets[run],
                ByteBuffer.allocate(pack.offsets[run + 1] - pack.offsets[run]));
        Pack.parse(bytes, 0, Long.MAX_VALUE).forEach(visitor);
      }
    }
  }

  private Cached get(int section, String name) {
    String key = objects.section(section) + name;
    if (!cached.containsKey(key)) {
      cached.put(key, download(section, name));
    }
    return cached.get(key);
  }

  private Cached download(int section, String name) {
    objects.download(objects.section(section), name, buffers.stored());
    buffers.decompress(objects.section(section) + name);
    long base = (long) section * Pack.SECTION_BLOCKS;
    IntStream.Builder offsets = IntStream.builder().add(0);
    List<BlockRun> runs =
        Pack.parse(buffers.raw().duplicate(), base, base + Pack.SECTION_BLOCKS, offsets);
    if (cached.size() == SLOTS) {
      usedSlots.clear(cached.pollFirstEntry().getValue().slot);
    }
    int slot = usedSlots.nextClearBit(0);
    file.write(++downloads, offset(slot), buffers.raw());
    usedSlots.set(slot);
    return new Cached(
        downloads,
        slot,
        runs.stream().mapToInt(it -> (int) (it.firstBlock() - base)).toArray(),
        runs.stream().mapToInt(it -> (int) (it.endBlock() - base)).toArray(),
        offsets.build().toArray());
  }

  private static long offset(int slot) {
    return (long) slot * PackPipeline.PACK_BYTES_MAX;
  }

  @Override
  public void close() {
    arena.close();
    file.close();
  }
}
