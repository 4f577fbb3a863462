package io.ashlar.store.map;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.block.BlockSeal;
import io.ashlar.block.Codec;
import io.ashlar.store.map.MapUpdate.Kind;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

final class UpdateRunTest {
  private static final long NUMBER = 70_000;
  private static final long FIRST = VolumeMap.firstExtentOf(NUMBER);
  private static final long END = VolumeMap.firstExtentOf(NUMBER + 1);

  private static MapUpdate update(SplittableRandom random, long version) {
    Kind kind = List.of(Kind.values()).get(random.nextInt(3));
    BlockSeal seal =
        switch (random.nextInt(3)) {
          case 0 -> null;
          case 1 -> BlockSeal.compressed(Codec.ZSTD, random.nextInt(1, 4096));
          default ->
              new BlockSeal(
                  Codec.RAW, 4096, random.nextInt() | 1, random.nextLong(), random.nextLong());
        };
    return new MapUpdate(
        kind,
        random.nextLong(FIRST * 64, END * 64),
        version,
        random.nextLong(1L << 42),
        random.nextInt(),
        BlockSeal.lengthOf(seal),
        kind == Kind.MOVE ? null : seal);
  }

  private static List<MapUpdate> stored(UpdateRun run) {
    ByteBuffer bytes = ByteBuffer.allocate(run.storedBytes()).order(ByteOrder.LITTLE_ENDIAN);
    run.encode(bytes);
    return UpdateRun.decode(NUMBER, bytes.flip()).list(FIRST, END);
  }

  @Test
  void aCheckpointStoresTheRowsThatItFroze() {
    for (int seed = 0; seed < 200; seed++) {
      SplittableRandom random = new SplittableRandom(seed);
      UpdateRun run = new UpdateRun(NUMBER);
      List<MapUpdate> model = new ArrayList<>();
      UpdateRun frozen = run.copy();
      List<MapUpdate> modelThen = List.of();
      for (int step = 1; step < 300; step++) {
        if (random.nextInt(40) == 0) {
          assertThat(stored(frozen)).as("seed %s", seed).isEqualTo(modelThen);
          frozen = run.copy();
          modelThen = List.copyOf(model);
        } else if (random.nextInt(10) == 0) {
          long from = random.nextLong(FIRST, END);
          long until = random.nextLong(from, END) + 1;
          List<MapUpdate> moves =
              model.stream()
                  .filter(it -> it.isMove() && it.extent() >= from && it.extent() < until)
                  .toList();
          assertThat(run.remove(from, until, MapUpdate::isMove))
              .as("seed %s", seed)
              .isEqualTo(moves);
          model.removeAll(moves);
        } else {
          model.add(update(random, step));
          run.add(model.getLast());
        }
      }
      assertThat(stored(run)).as("seed %s", seed).isEqualTo(model);
    }
  }
}
