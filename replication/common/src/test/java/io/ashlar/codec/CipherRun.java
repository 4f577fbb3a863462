package io.ashlar.codec;

import static io.ashlar.model.Blocks.BLOCK_BYTES;

import io.ashlar.block.BlockKind;
import io.ashlar.block.BlockRun;
import io.ashlar.block.BlockSeal;
import io.ashlar.block.Codec;
import io.ashlar.block.Payload;
import io.ashlar.model.Compression;
import io.ashlar.model.Version;
import io.ashlar.model.VolumeId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;

/**
 * Random lives of encrypted volumes, seen by somebody who has the disks and some of the plain text.
 * Coordinators come and go; now and then the state store is restored, so that an epoch is given
 * again and the same versions with it. What is checked: no two blocks are ever encrypted with the
 * same key stream (I20), what was written is read back, and what was changed, moved, exchanged or
 * put there by others is corrupt.
 */
final class CipherRun {
  private static final int STEPS = 40;
  private static final int BLOCKS = 16;
  private static final List<Compression> COMPRESSIONS = List.of(Compression.values());

  /** One stored block, with what was written. */
  private record Stored(long block, long version, BlockSeal seal, byte[] bytes, byte[] plain) {}

  private final Random random;
  private final GuardedPool pool = new GuardedPool(false);
  private final VolumeKey key;
  private final Set<String> keyStreams = new HashSet<>();
  private final List<Stored> written = new ArrayList<>();
  private int epoch = 1;
  private long sequence;
  private BlockCipher cipher;

  private CipherRun(long seed) {
    random = new Random(seed);
    byte[] secret = new byte[DataKey.BYTES];
    random.nextBytes(secret);
    key = VolumeKey.of(new DataKey(secret), new VolumeId("vol-" + seed));
  }

  static void run(long seed) {
    new CipherRun(seed).run();
  }

  private void run() {
    open();
    for (int i = 0; i < STEPS; i++) {
      switch (random.nextInt(8)) {
        case 0 -> {
          epoch++;
          open();
        }
        case 1 -> {
          epoch = 1 + random.nextInt(epoch); // the store was restored
          open();
        }
        case 2 -> epoch++; // a member left; the sequence runs on
        case 3, 4, 5 -> write();
        default -> readBack();
      }
    }
    if (pool.outstanding() != 0) {
      throw new AssertionError("payloads are left: " + pool.outstanding());
    }
  }

  private void open() {
    cipher = new BlockCipher(key, random.nextLong() | 1);
    sequence = 0;
  }

  // ---- writing

  private void write() {
    Compression compression = COMPRESSIONS.get(random.nextInt(COMPRESSIONS.size()));
    int count = 1 + random.nextInt(4);
    byte[][] plain = new byte[count][];
    Arrays.setAll(plain, i -> Samples.any(random));
    long first = random.nextInt(BLOCKS);
    long version = Version.of(epoch, sequence + 1);
    sequence += count;
    BlockEncoder sealer = new BlockEncoder(compression, pool, cipher);
    EncodedBlocks sealed = sealer.seal(pool.of(Samples.joined(plain)), first, version);
    int at = 0;
    for (int i = 0; i < count; i++) {
      int length = sealed.seals()[i].storedBytes();
      byte[] bytes = Samples.bytes(sealed.payload(), at, length);
      written.add(new Stored(first + i, version + i, sealed.seals()[i], bytes, plain[i]));
      noteKeyStream(written.getLast());
      at += length;
    }
    sealed.payload().release();
  }

  /** Without compression the plain text is known, and so is what it was mixed with. */
  private void noteKeyStream(Stored stored) {
    if (stored.seal.codec() != Codec.RAW) {
      return;
    }
    byte[] stream = new byte[32];
    for (int i = 0; i < stream.length; i++) {
      stream[i] = (byte) (stored.bytes[i] ^ stored.plain[i]);
    }
    if (!keyStreams.add(Arrays.toString(stream))) {
      throw new AssertionError("I20: a key met a nonce again, in " + stored.seal);
    }
  }

  // ---- reading

  private void readBack() {
    if (written.isEmpty()) {
      return;
    }
    Stored good = any();
    expect(good, good.plain, "as it was written");
    BlockSeal seal = good.seal;
    Stored other = any();
    expect(
        switch (random.nextInt(8)) {
          case 0 -> with(good, good.block + 1, good.version, seal, good.bytes);
          case 1 -> with(good, good.block, good.version + 1, seal, good.bytes);
          case 2 -> with(good, good.block, good.version, seal, flipped(good.bytes));
          case 3 -> with(good, good.block, good.version, null, Samples.any(random));
          case 4 ->
              with(
                  good,
                  good.block,
                  good.version,
                  tagged(seal, 1L << random.nextInt(64)),
                  good.bytes);
          case 5 -> with(good, good.block, good.version, keyed(seal), good.bytes);
          case 6 -> cut(good);
          default -> isSamePlace(good, other) ? cut(good) : exchanged(good, other);
        },
        null,
        "though it was changed");
  }

  /** After the store was restored a version may have been given twice to a block: both are good. */
  private static boolean isSamePlace(Stored one, Stored other) {
    return one.block == other.block && one.version == other.version;
  }

  private Stored any() {
    return written.get(random.nextInt(written.size()));
  }

  private static Stored with(Stored old, long block, long version, BlockSeal seal, byte[] bytes) {
    return new Stored(block, version, seal, bytes, old.plain);
  }

  private byte[] flipped(byte[] bytes) {
    byte[] changed = bytes.clone();
    changed[random.nextInt(changed.length)] ^= (byte) (1 << random.nextInt(8));
    return changed;
  }

  private static BlockSeal tagged(BlockSeal seal, long flip) {
    return new BlockSeal(
        seal.codec(), seal.storedBytes(), seal.keyId(), seal.tagHigh(), seal.tagLow() ^ flip);
  }

  private BlockSeal keyed(BlockSeal seal) {
    int keyId = seal.keyId() == 1 ? 2 : seal.keyId() - 1;
    return new BlockSeal(
        seal.codec(), seal.storedBytes(), keyId == 0 ? 3 : keyId, seal.tagHigh(), seal.tagLow());
  }

  /** Says another codec, and is shorter where that is possible. */
  private static Stored cut(Stored old) {
    BlockSeal seal = old.seal;
    Codec codec = seal.codec() == Codec.LZ4 ? Codec.ZSTD : Codec.LZ4;
    int length = Math.min(seal.storedBytes(), BLOCK_BYTES - 1);
    return with(
        old,
        old.block,
        old.version,
        new BlockSeal(codec, length, seal.keyId(), seal.tagHigh(), seal.tagLow()),
        Arrays.copyOf(old.bytes, length));
  }

  /** The bytes and the seal of another block in the place of this one. */
  private static Stored exchanged(Stored old, Stored other) {
    return with(old, old.block, old.version, other.seal, other.bytes);
  }

  /** Any later coordinator reads it, whatever its own salt is. */
  private void expect(Stored stored, byte[] plainOrNull, String when) {
    BlockDecoder opener = new BlockDecoder(pool, new BlockCipher(key, random.nextLong()));
    BlockRun opened =
        opener.open(
            new BlockRun(
                stored.block,
                new BlockKind[] {BlockKind.DATA},
                new long[] {stored.version},
                new int[1],
                stored.seal == null ? null : new BlockSeal[] {stored.seal},
                pool.of(stored.bytes)));
    Payload payload = opened.payload();
    byte[] found = payload == null ? null : Samples.bytes(payload);
    opened.release();
    if (!Arrays.equals(found, plainOrNull)) {
      throw new AssertionError("block " + stored.block + " reads " + kind(found) + " " + when);
    }
  }

  private static String kind(byte[] found) {
    return found == null ? "as corrupt" : "as data";
  }
}
