package io.ashlar.env;

import java.util.random.RandomGenerator;

/**
 * Randomness; a simulation forks one per component so that their draws do not disturb each other.
 */
public interface Rng {
  long nextLong();

  /** Uniform in 0 to {@code bound} - 1. */
  int nextInt(int bound);

  /** As safe for several threads as the generator is. */
  static Rng of(RandomGenerator random) {
    return new Rng() {
      @Override
      public long nextLong() {
        return random.nextLong();
      }

      @Override
      public int nextInt(int bound) {
        return random.nextInt(bound);
      }
    };
  }
}
