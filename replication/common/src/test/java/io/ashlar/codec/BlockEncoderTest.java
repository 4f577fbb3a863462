package io.ashlar.codec;

import static io.ashlar.model.Blocks.BLOCK_BYTES;
import static org.assertj.core.api.Assertions.assertThat;

import io.ashlar.block.BlockSeal;
import io.ashlar.block.Codec;
import io.ashlar.block.Payload;
import io.ashlar.model.Compression;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** What is made smaller, what is left as it is, and who owns what. OpenerTest has the way back. */
final class BlockEncoderTest {
  private final Random random = new Random(1);
  private final GuardedPool pool = new GuardedPool(true);

  @ParameterizedTest
  @CsvSource({"LZ4, true", "LZ4, false", "ZSTD, true", "ZSTD, false"})
  void blocksThatShrinkAreStoredSmallerBesideOthers(Compression compression, boolean direct) {
    GuardedPool its = new GuardedPool(direct);
    byte[] noise = Samples.noise(random);
    byte[] plain =
        Samples.joined(noise, Samples.zeros(), Samples.text(random), noise, Samples.zeros());

    EncodedBlocks sealed = new BlockEncoder(compression, its, null).seal(its.of(plain), 7, 1000);

    assertThat(sealed.seals()[0]).isNull();
    assertThat(sealed.seals()[1].codec().name()).isEqualTo(compression.name());
    assertThat(sealed.seals()[1].storedBytes()).isLessThan(64);
    assertThat(sealed.seals()[2].storedBytes()).isBetween(64, AdaptiveCompressor.STORED_BYTES_MAX);
    assertThat(sealed.seals()[3]).isNull();
    int at = 0;
    for (int i = 0; i < 5; i++) {
      int length = BlockSeal.lengthOf(sealed.seals()[i]);
      byte[] stored = Samples.bytes(sealed.payload(), at, length);
      assertThat(sealed.crcs()[i]).isEqualTo(Samples.crc(stored));
      if (i == 0 || i == 3) {
        assertThat(stored).isEqualTo(noise);
      }
      at += length;
    }
    assertThat(sealed.payload().lengthBytes()).isEqualTo(at);
    assertThat(its.outstanding()).isEqualTo(1);
    sealed.payload().release();
    assertThat(its.outstanding()).isZero();
  }

  @ParameterizedTest
  @EnumSource(Compression.class)
  void whatDoesNotShrinkIsPassedOnWithoutACopy(Compression compression) {
    Payload plain = pool.of(Samples.joined(Samples.noise(random), Samples.noise(random)));

    EncodedBlocks sealed = new BlockEncoder(compression, pool, null).seal(plain, 7, 1000);

    assertThat(sealed.payload()).isSameAs(plain);
    assertThat(sealed.seals()).isNull();
    assertThat(sealed.crcs())
        .containsExactly(
            Samples.crc(Samples.bytes(plain, 0, BLOCK_BYTES)),
            Samples.crc(Samples.bytes(plain, BLOCK_BYTES, BLOCK_BYTES)));
    assertThat(pool.leases()).isEqualTo(1);
    plain.release();
    assertThat(pool.outstanding()).isZero();
  }

  /** Large writes are made smaller by another thread, and are to be sealed like others. */
  @ParameterizedTest
  @CsvSource({"LZ4, true", "LZ4, false", "ZSTD, true", "ZSTD, false"})
  void whatWasMadeSmallerBesideIsSealedAlike(Compression compression, boolean direct) {
    GuardedPool its = new GuardedPool(direct);
    byte[] plain = Samples.noise(random);
    while (plain.length < (3 * WorkerTasks.TASK_BLOCKS + 1) * BLOCK_BYTES) {
      plain = Samples.joined(plain, Samples.any(random));
    }
    EncodedBlocks alone = new BlockEncoder(compression, its, null).seal(its.of(plain), 7, 1000);

    BlockEncoder sealer = new BlockEncoder(compression, its, null);
    Payload data = its.of(plain);
    Payload heldByTheFrontEnd = data.retain();
    CompressionJob compressed = sealer.compressionJob(data);
    compressed.tasks().reversed().forEach(Runnable::run);
    EncodedBlocks sealed = sealer.seal(data, compressed, 7, 1000);

    assertThat(sealed.seals()).isEqualTo(alone.seals()).isNotNull();
    assertThat(sealed.crcs()).isEqualTo(alone.crcs());
    assertThat(Samples.bytes(sealed.payload())).isEqualTo(Samples.bytes(alone.payload()));
    assertThat(Samples.bytes(heldByTheFrontEnd)).isEqualTo(plain);
    heldByTheFrontEnd.release();
    sealed.payload().release();
    alone.payload().release();
    assertThat(its.outstanding()).isZero();
  }

  @Test
  void jobsSampleIncompressibleDataAndNoticeItsEnd() {
    AtomicInteger attempts = new AtomicInteger();
    BlockEncoder encoder = new BlockEncoder(counting(Lz4.fastest(), attempts), pool, null);
    sealWithJob(encoder, Samples.noise(random));
    assertThat(attempts.getAndSet(0)).isEqualTo(64);

    sealWithJob(encoder, Samples.noise(random));
    assertThat(attempts.get()).isEqualTo(64 / CompressibilityHeuristic.TRY_ONE_OF);

    assertThat(sealWithJob(encoder, Samples.text(random))).hasSize(64).doesNotContainNull();
  }

  private BlockSeal[] sealWithJob(BlockEncoder encoder, byte[] block) {
    Payload data = pool.of(Samples.joined(Collections.nCopies(64, block).toArray(byte[][]::new)));
    CompressionJob job = encoder.compressionJob(data);
    job.tasks().forEach(Runnable::run);
    EncodedBlocks sealed = encoder.seal(data, job, 7, 1000);
    sealed.payload().release();
    return sealed.seals();
  }

  private static Compressor counting(Compressor real, AtomicInteger attempts) {
    return new Compressor() {
      @Override
      public Codec codec() {
        return real.codec();
      }

      @Override
      public int compressedBytesMax() {
        return real.compressedBytesMax();
      }

      @Override
      public int compress(ByteBuffer plain, int from, ByteBuffer out) {
        attempts.incrementAndGet();
        return real.compress(plain, from, out);
      }

      @Override
      public boolean decompress(ByteBuffer stored, int from, int length, ByteBuffer out, int to) {
        return real.decompress(stored, from, length, out, to);
      }
    };
  }

  @Test
  void whatIsQuicklyDoneIsNotHandedOver() {
    Payload few = pool.lease((BlockEncoder.JOB_BLOCKS_MIN - 1) * BLOCK_BYTES);
    Payload many = pool.lease(BlockEncoder.JOB_BLOCKS_MIN * BLOCK_BYTES);

    assertThat(new BlockEncoder(Compression.LZ4, pool, null).compressionJob(few)).isNull();
    assertThat(new BlockEncoder(Compression.NONE, pool, null).compressionJob(many)).isNull();
    few.release();
    many.release();
    assertThat(pool.outstanding()).isZero();
  }

  @Test
  void nothingIsTriedWithoutCompression() {
    EncodedBlocks sealed =
        new BlockEncoder(Compression.NONE, pool, null).seal(pool.of(Samples.zeros()), 7, 1000);

    assertThat(sealed.seals()).isNull();
    assertThat(sealed.crcs()).containsExactly(Samples.crc(Samples.zeros()));
    assertThat(sealed.payload().lengthBytes()).isEqualTo(BLOCK_BYTES);
    sealed.payload().release();
    assertThat(pool.outstanding()).isZero();
  }

  @Test
  void aBlockHasToSaveAnEighth() {
    Scripted algorithm = new Scripted(3585, 3584, 3583, 4096, 4128);

    EncodedBlocks sealed =
        new BlockEncoder(algorithm, pool, null).seal(pool.lease(5 * BLOCK_BYTES), 7, 1000);

    assertThat(sealed.seals())
        .containsExactly(
            null,
            BlockSeal.compressed(Codec.LZ4, 3584),
            BlockSeal.compressed(Codec.LZ4, 3583),
            null,
            null);
    assertThat(sealed.payload().lengthBytes()).isEqualTo(3584 + 3583 + 3 * BLOCK_BYTES);
    sealed.payload().release();
  }

  @Test
  void afterSixteenInVainOnlyEveryEighthBlockIsTried() {
    Scripted algorithm = new Scripted();
    BlockEncoder sealer = new BlockEncoder(algorithm, pool, null);

    seal(algorithm, sealer, 10, 4096); // the count goes on from write to write
    seal(algorithm, sealer, 30, 4096);

    assertThat(algorithm.tried).isEqualTo(numbers(0, 16, 23, 31, 39));
  }

  @Test
  void oneThatShrinksBringsTheOthersBack() {
    Scripted algorithm = new Scripted();
    BlockEncoder sealer = new BlockEncoder(algorithm, pool, null);

    seal(algorithm, sealer, 23, 4096);
    seal(algorithm, sealer, 1, 100);
    seal(algorithm, sealer, 26, 4096);

    assertThat(algorithm.tried.subList(0, 16)).isEqualTo(numbers(0, 16));
    assertThat(algorithm.tried.subList(16, algorithm.tried.size())).isEqualTo(numbers(23, 40, 47));
  }

  @Test
  void oneThatShrinksInTimeStartsTheCountAgain() {
    Scripted algorithm = new Scripted();
    BlockEncoder sealer = new BlockEncoder(algorithm, pool, null);

    seal(algorithm, sealer, 15, 4096);
    seal(algorithm, sealer, 1, 100);
    seal(algorithm, sealer, 25, 4096);

    assertThat(algorithm.tried).isEqualTo(numbers(0, 32, 39));
  }

  /** From, up to but without, and then those. */
  private static List<Integer> numbers(int from, int to, int... more) {
    return IntStream.concat(IntStream.range(from, to), IntStream.of(more)).boxed().toList();
  }

  @Test
  void whatIsNotTriedIsStoredAsItIs() {
    BlockEncoder sealer = new BlockEncoder(Compression.LZ4, pool, null);
    for (int i = 0; i < 16; i++) {
      sealer.seal(pool.of(Samples.noise(random)), 7, 1000).payload().release();
    }

    EncodedBlocks sealed = sealer.seal(pool.of(new byte[9 * BLOCK_BYTES]), 7, 1000);

    for (int i = 0; i < 9; i++) {
      assertThat(sealed.seals()[i] == null).isEqualTo(i < 7);
    }
    assertThat(Samples.bytes(sealed.payload(), 0, 7 * BLOCK_BYTES))
        .isEqualTo(new byte[7 * BLOCK_BYTES]);
    sealed.payload().release();
    assertThat(pool.outstanding()).isZero();
  }

  /** A write, all of whose blocks become that long if they are tried. */
  private void seal(Scripted algorithm, BlockEncoder sealer, int blocks, int length) {
    algorithm.lengths = new int[] {length};
    sealer.seal(pool.lease(blocks * BLOCK_BYTES), 7, 1000).payload().release();
    algorithm.before += blocks;
  }

  /** Says what lengths blocks shrink to, in turn, and notes which it was asked for. */
  private static final class Scripted implements Compressor {
    private int[] lengths;
    private int asked;
    private int before;
    private final List<Integer> tried = new ArrayList<>();

    Scripted(int... lengths) {
      this.lengths = lengths;
    }

    @Override
    public Codec codec() {
      return Codec.LZ4;
    }

    @Override
    public int compressedBytesMax() {
      return 5000;
    }

    @Override
    public int compress(ByteBuffer plain, int from, ByteBuffer out) {
      tried.add(before + from / BLOCK_BYTES);
      return lengths[asked++ % lengths.length];
    }

    @Override
    public boolean decompress(
        ByteBuffer stored, int from, int lengthBytes, ByteBuffer out, int to) {
      throw new UnsupportedOperationException();
    }
  }
}
