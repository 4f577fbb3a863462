package io.ashlar.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ashlar.block.BlockKind;
import io.ashlar.block.BlockRun;
import io.ashlar.block.BlockSeal;
import io.ashlar.block.Codec;
import io.ashlar.model.Address;
import io.ashlar.model.Compression;
import io.ashlar.model.Version;
import io.ashlar.model.VolumeId;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Keys and what they protect; {@link CipherRun} has the random part. */
final class BlockCipherTest {
  private static final VolumeId VOLUME = new VolumeId("vol-a");
  private static final VolumeId CLONE = new VolumeId("vol-b");
  private static final long INSTANCE = 0x1234_5678_9ABC_DEF1L;

  private final Random random = new Random(3);
  private final GuardedPool pool = new GuardedPool(true);
  private final DataKey data = new DataKey(noise(DataKey.BYTES));

  private byte[] noise(int length) {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    return bytes;
  }

  @Test
  void randomLivesOfVolumesShowNothingAndReadBack() {
    for (long seed = 1; seed <= 150; seed++) {
      CipherRun.run(seed);
    }
  }

  @ParameterizedTest
  @CsvSource({"NONE, true", "NONE, false", "LZ4, true", "ZSTD, false"})
  void everyBlockOfAWriteIsEncryptedAfterItWasMadeSmaller(Compression compression, boolean direct) {
    GuardedPool its = new GuardedPool(direct);
    byte[] text = Samples.text(random);
    byte[] plain = Samples.joined(text, Samples.noise(random), text);
    EncodedBlocks sealed =
        new BlockEncoder(compression, its, cipher(VOLUME, INSTANCE)).seal(its.of(plain), 5, 1000);

    assertThat(sealed.seals()).allMatch(seal -> seal.keyId() == 0x12345678);
    assertThat(sealed.seals()[1].codec()).isEqualTo(Codec.RAW);
    assertThat(sealed.seals()[0].codec().name().equals(compression.name()))
        .isEqualTo(compression != Compression.NONE);
    assertThat(
            new String(
                Samples.bytes(sealed.payload()), java.nio.charset.StandardCharsets.ISO_8859_1))
        .doesNotContain("says:");
    BlockKind[] kinds = {BlockKind.DATA, BlockKind.DATA, BlockKind.DATA};
    BlockRun run =
        new BlockRun(
            5, kinds, new long[] {1000, 1001, 1002}, new int[3], sealed.seals(), sealed.payload());
    BlockRun opened = new BlockDecoder(its, cipher(VOLUME, 99)).open(run);
    assertThat(Samples.bytes(opened.payload())).isEqualTo(plain);
    opened.release();
    assertThat(its.outstanding()).isZero();
  }

  /** I20: the same epoch, the same versions, the same data key, and an instance of its own. */
  @Test
  void aRestoredStateStoreMakesNoKeyMeetANonceAgain() {
    byte[] plain = Samples.noise(random);
    BlockSeal first = sealed(cipher(VOLUME, INSTANCE), plain).seals()[0];
    BlockSeal again = sealed(cipher(VOLUME, INSTANCE + (1L << 32)), plain).seals()[0];

    assertThat(again.keyId()).isNotEqualTo(first.keyId());
    assertThat(data.ofBlocks(first.keyId(), 7, "vol-a").getEncoded())
        .isNotEqualTo(data.ofBlocks(again.keyId(), 7, "vol-a").getEncoded());
    assertThat(again.tagHigh()).isNotEqualTo(first.tagHigh());
  }

  private EncodedBlocks sealed(BlockCipher cipher, byte[] plain) {
    return new BlockEncoder(Compression.NONE, pool, cipher)
        .seal(pool.of(plain), 3, Version.of(7, 1));
  }

  @Test
  void aVersionThatIsGivenTwiceInARowIsRefused() {
    BlockCipher cipher = cipher(VOLUME, INSTANCE);
    sealed(cipher, Samples.noise(random));
    assertThatThrownBy(() -> sealed(cipher, Samples.noise(random)))
        .isInstanceOf(IllegalStateException.class);
  }

  @Test
  void aKeyIsOfOneInstanceOneEpochAndOneVolume() {
    byte[] key = data.ofBlocks(1, 1, "vol-a").getEncoded();
    assertThat(key).hasSize(32).isNotEqualTo(data.secret());
    assertThat(data.ofBlocks(1, 1, "vol-a").getEncoded()).isEqualTo(key);
    assertThat(data.ofBlocks(2, 1, "vol-a").getEncoded()).isNotEqualTo(key);
    assertThat(data.ofBlocks(1, 2, "vol-a").getEncoded()).isNotEqualTo(key);
    assertThat(data.ofBlocks(1, 1, "vol-b").getEncoded()).isNotEqualTo(key);
  }

  /** Volumes that exist depend on it: HKDF-SHA256 by another implementation (Python's hmac). */
  @Test
  void keysAreDerivedAsTheyAlwaysWere() {
    DataKey known = new DataKey(HexFormat.of().parseHex("00".repeat(31) + "01"));
    assertThat(HexFormat.of().formatHex(known.ofBlocks(0x01020304, 5, "vol-a").getEncoded()))
        .isEqualTo("d44d3102b20f1af6f3a5f2c903f6e6fe5d4c4c1bd05c091089d238623c7e532a");
    assertThat(known.check()).isEqualTo("d6e051ccd60a7b65");
  }

  /** A clone has blocks from its source, whose epochs are below its own. */
  @Test
  void aBlockIsReadUnderTheIdOfTheVolumeThatItWasWrittenTo() {
    byte[] plain = Samples.noise(random);
    EncodedBlocks sealed = sealed(cipher(VOLUME, INSTANCE), plain);
    VolumeKey ofClone =
        new VolumeKey(
            data,
            List.of(
                new VolumeKey.Origin(VOLUME, 7), new VolumeKey.Origin(CLONE, Integer.MAX_VALUE)));

    BlockRun opened = new BlockDecoder(pool, new BlockCipher(ofClone, 5)).open(run(sealed, 3));
    assertThat(Samples.bytes(opened.payload())).isEqualTo(plain);

    assertThat(ofClone.origin(7)).isEqualTo(VOLUME);
    assertThat(ofClone.origin(8)).isEqualTo(CLONE);
    EncodedBlocks other = sealed(cipher(VOLUME, INSTANCE), plain);
    assertThat(new BlockDecoder(pool, cipher(CLONE, 5)).open(run(other, 3)).kinds())
        .containsExactly(BlockKind.CORRUPT);
  }

  @Test
  void aBlockOfASnapshotIsTheOneThatTheVolumeHad() {
    byte[] plain = Samples.noise(random);
    EncodedBlocks sealed = sealed(cipher(VOLUME, INSTANCE), plain);
    BlockRun opened = new BlockDecoder(pool, cipher(VOLUME, 5)).open(run(sealed, Address.of(9, 3)));
    assertThat(Samples.bytes(opened.payload())).isEqualTo(plain);
    opened.release();
  }

  private static BlockRun run(EncodedBlocks sealed, long block) {
    return new BlockRun(
        block,
        new BlockKind[] {BlockKind.DATA},
        new long[] {Version.of(7, 1)},
        sealed.crcs(),
        sealed.seals(),
        sealed.payload());
  }

  @Test
  void moreKeysThanAreKeptAreDerivedAgain() {
    BlockCipher writer = cipher(VOLUME, INSTANCE);
    BlockCipher reader = cipher(VOLUME, 1);
    byte[] plain = Samples.zeros();
    for (int round = 0; round < 2; round++) {
      for (int epoch = 1; epoch <= BlockCipher.KEYS_MAX + 10; epoch++) {
        long version = Version.of(epoch, 1 + round);
        java.nio.ByteBuffer from = java.nio.ByteBuffer.wrap(plain);
        BlockSeal seal = writer.encrypt(1, version, Codec.RAW, from, 0, plain.length);
        assertThat(reader.decrypt(1, version, seal, writer.encrypted(), 0)).isNotNull();
      }
    }
  }

  @Test
  void anotherDataKeyReadsNothingAndHasAnotherCheckValue() {
    EncodedBlocks sealed = sealed(cipher(VOLUME, INSTANCE), Samples.noise(random));
    DataKey wrong = new DataKey(noise(DataKey.BYTES));
    BlockDecoder opener = new BlockDecoder(pool, new BlockCipher(VolumeKey.of(wrong, VOLUME), 1));
    assertThat(opener.open(run(sealed, 3)).kinds()).containsExactly(BlockKind.CORRUPT);
    assertThat(wrong.check()).isNotEqualTo(data.check()).hasSize(16);
  }

  @Test
  void noTextShowsTheSecret() {
    String secret = HexFormat.of().formatHex(data.secret()).substring(0, 8);
    assertThat(VolumeKey.of(data, VOLUME).toString()).contains("vol-a").doesNotContain(secret);
  }

  @Test
  void originsHaveToBeInOrderAndToGoOn() {
    for (int[] epochs : new int[][] {{}, {7}, {Integer.MAX_VALUE, Integer.MAX_VALUE}, {9, 7}}) {
      List<VolumeKey.Origin> origins =
          java.util.Arrays.stream(epochs).mapToObj(it -> new VolumeKey.Origin(VOLUME, it)).toList();
      assertThatThrownBy(() -> new VolumeKey(data, origins))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageContaining("origins");
    }
  }

  private BlockCipher cipher(VolumeId volume, long instance) {
    return new BlockCipher(VolumeKey.of(data, volume), instance);
  }
}
