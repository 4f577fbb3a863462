package io.ashlar.store.map;

import io.ashlar.model.Version;

/**
 * The versions of the buffered writes that change a map: all of them for the volume, and for a
 * snapshot those whose replaced blocks it may receive.
 */
public interface VersionWindow {
  VersionWindow ALL =
      new VersionWindow() {
        @Override
        public long floor() {
          return Version.NONE;
        }

        @Override
        public long ceiling() {
          return Long.MAX_VALUE;
        }
      };

  /** Exclusive. */
  long floor();

  /** Inclusive. */
  long ceiling();
}
