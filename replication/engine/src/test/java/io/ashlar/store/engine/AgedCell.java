package io.ashlar.store.engine;

import io.ashlar.block.BlockSeal;
import io.ashlar.block.Codec;
import io.ashlar.model.Blocks;
import java.util.LinkedHashMap;
import java.util.Map;

/** The options of one {@link AgedStoreCost} measurement, as {@code name=value} words. */
final class AgedCell {
  private static final String DEFAULTS =
      String.join(
          " ",
          "gib=2 segment=2", // the disk, and its segments in MiB; 1,024 of them make it large
          "disk=cloud", // a DiskProfile
          "full=80", // percent of the capacity, including snapshots
          "ratio=16 cache=0", // the volumes' leaves divided by the map cache, or its MiB
          "code=plain stored=2000", // or aes, lz, lzaes; and the bytes of a compressed block
          "kib=4 depth=32",
          "calm=1", // holds clients back while the cleaner lags; 0 overloads the disk
          "hot=0/0", // 80/20 sends 80% of the requests to 20% of the blocks
          "snapshots=0", // kept; one is taken after a quarter as many writes as there are leaves
          "tier=1", // of the snapshots older than the newest half, one in so many is kept
          "clones=0", // linked clones, which share the blocks and the load with their source
          "age=1.2 warm=0.5 window=0.2", // overwrites: cached, then as configured, then measured
          "reads=70 copies=1", // percent of a mix; and they go to one in so many blocks, as on a
          // node
          "sparse=0", // 1 uses one block of each extent: a map of real size, without cleaning
          "rate=300", // random writes a second beside the commits
          "run=write");

  private final Map<String, String> options = new LinkedHashMap<>();

  AgedCell(String words) {
    for (String word : DEFAULTS.split(" ", -1)) {
      options.put(word.split("=", 2)[0], word.split("=", 2)[1]);
    }
    for (String word : words.strip().split(" +", -1)) {
      String[] parts = word.split("=", 2);
      if (parts.length < 2 || options.replace(parts[0], parts[1]) == null) {
        throw new IllegalArgumentException(word + ": expected one of " + DEFAULTS);
      }
    }
  }

  String text(String name) {
    return options.get(name);
  }

  double number(String name) {
    return Double.parseDouble(text(name));
  }

  int integer(String name) {
    return Integer.parseInt(text(name));
  }

  /** The percentages of the requests and of the blocks that are hot. */
  int hot(int part) {
    return Integer.parseInt(text("hot").split("/", 2)[part]);
  }

  /** Null for plain blocks. */
  BlockSeal seal() {
    int key = text("code").contains("aes") ? 1 : 0;
    if (text("code").contains("lz")) {
      return new BlockSeal(Codec.LZ4, integer("stored"), key, key, key);
    }
    return key == 0 ? null : new BlockSeal(Codec.RAW, Blocks.BLOCK_BYTES, key, key, key);
  }
}
