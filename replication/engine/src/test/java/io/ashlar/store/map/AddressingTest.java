package io.ashlar.store.map;

import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.store.format.Format;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The packed forms of roots, references and locations. */
final class AddressingTest {
  private final Random random = new Random(1);

  @Test
  void aRootAndItsCopyKeepTheirEntries() {
    Shard root = new Shard(0);
    long[] versions = new long[Shard.MIDS];
    for (int round = 0; round < 500; round++) {
      Shard copy = root.copy();
      long[] before = versions.clone();
      for (int i : random.ints(4, 0, Shard.MIDS).toArray()) {
        versions[i] = random.nextInt(3);
        root.setVersion(i, versions[i]);
        root.setWord(i, -versions[i]);
      }
      assertThat(IntStream.range(0, Shard.MIDS).mapToLong(i -> -root.word(i)).toArray())
          .isEqualTo(versions);
      assertThat(IntStream.range(0, Shard.MIDS).mapToLong(copy::version).toArray())
          .isEqualTo(before);
    }
  }

  @Test
  void everyPageOf64TebibytesCanBeReferenced() {
    for (int round = 0; round < 2000; round++) {
      long page = random.nextLong(1L << 34) | 256;
      int unit = NodeWord.alignment(page);
      int offset = random.nextInt(4096 / unit) * unit;
      int length = Math.ceilDiv(1 + random.nextInt(PageCodec.MID_BYTES_MAX), unit) * unit;
      int blocks = random.nextBoolean() ? 16_384 : random.nextInt(16_384);
      long word = NodeWord.of(page, offset, length, blocks);
      assertThat(
              new long[] {
                NodeWord.pageNumber(word),
                NodeWord.offsetBytes(word),
                NodeWord.lengthBytes(word),
                NodeWord.mappedBlocks(word)
              })
          .containsExactly(page, offset, length, blocks);
      assertThat(Place.pageNumber(Place.of(page, offset))).isEqualTo(page);
      assertThat(Place.offsetBytes(Place.of(page, offset))).isEqualTo(offset);
      int segments = Format.segmentsIn(page << 12, 16_384);
      assertThat(page << 12)
          .isBetween(Format.bytesFor(segments, 16_384), Format.bytesFor(segments + 1, 16_384) - 1);
    }
  }
}
