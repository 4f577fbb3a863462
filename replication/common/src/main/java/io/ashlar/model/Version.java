package io.ashlar.model;

import static io.ashlar.model.Invariants.check;

/**
 * The version of a block: an epoch and a sequence, kept as a plain {@code long} because there is
 * one per block. Versions are positive, and compare as their epochs and then their sequences.
 * {@link #NONE} is the version of what was never written.
 *
 * <p>A regular epoch takes the upper 24 bits, and the sequence the lower 40. The last regular epoch
 * keeps only half of its sequences. The other half is divided among the <em>reserve epochs</em>,
 * which keep a volume open after it has used all the regular ones.
 */
public final class Version {
  public static final long NONE = 0;
  public static final int SEQUENCE_BITS = 40;

  /** No coordinator uses more sequences of one epoch, apart from the writes in flight. */
  public static final long SEQUENCE_MAX = 1L << (SEQUENCE_BITS - 1);

  /** The first reserve epoch. Releases before feature level 7 know only the epochs below it. */
  public static final int RESERVE_EPOCH = 1 << 23;

  private static final int RESERVE_SEQUENCE_BITS = 21;
  private static final long RESERVE_START = Long.MAX_VALUE - SEQUENCE_MAX + 1;

  /** All epochs are below this one. */
  public static final int EPOCH_MAX =
      RESERVE_EPOCH + (int) (SEQUENCE_MAX >> RESERVE_SEQUENCE_BITS) - 1;

  private Version() {}

  public static long of(int epoch, long sequence) {
    check(epoch >= 0 && epoch < EPOCH_MAX, "epoch %s is out of range", epoch);
    check(sequence >= 0 && sequence < sequences(epoch), "sequence %s is out of range", sequence);
    if (epoch >= RESERVE_EPOCH) {
      return RESERVE_START + ((long) (epoch - RESERVE_EPOCH) << RESERVE_SEQUENCE_BITS) + sequence;
    }
    return ((long) epoch << SEQUENCE_BITS) | sequence;
  }

  /** A coordinator that reaches this sequence takes the next epoch. */
  public static long sequenceMax(int epoch) {
    return sequences(epoch) / 2;
  }

  private static long sequences(int epoch) {
    if (epoch >= RESERVE_EPOCH) {
      return 1L << RESERVE_SEQUENCE_BITS;
    }
    return epoch == RESERVE_EPOCH - 1 ? SEQUENCE_MAX : 1L << SEQUENCE_BITS;
  }

  public static int epoch(long version) {
    if (version >= RESERVE_START) {
      return RESERVE_EPOCH + (int) ((version - RESERVE_START) >> RESERVE_SEQUENCE_BITS);
    }
    return (int) (version >>> SEQUENCE_BITS);
  }

  public static long sequence(long version) {
    int bits = version >= RESERVE_START ? RESERVE_SEQUENCE_BITS : SEQUENCE_BITS;
    return version & ((1L << bits) - 1);
  }

  /** For logs and messages: {@code 7.1234}. */
  public static String text(long version) {
    return epoch(version) + "." + sequence(version);
  }
}
